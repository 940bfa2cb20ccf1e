// Groups the exits of each supervised process into crash loops, and decides whether the process recovered.
#include "sim/observe/narrative/detail/crash_loops.hpp"

#include <algorithm>
#include <chrono>
#include <map>
#include <utility>

#include "core/base/error.hpp"

namespace kraftsim::measure {
namespace {
namespace loops {

constexpr Duration kHealthyRun = std::chrono::seconds(60);  // serving for this long ends a loop

bool is_killed_by_fault(const RunInputs& seen, const SupervisorEvent& exit) {
  if (exit.launched == exit.at) return false;  // an immediate restart after the fault was refused
  return std::ranges::any_of(seen.faults, [&](const FaultSeen& fault) {
    return fault.at == exit.at && fault.action && traits(*fault.action).ends_processes() &&
           share_a_node(fault.nodes, exit.nodes);
  });
}

std::vector<Reason> exit_reasons(const Narrative& narrative, const SupervisorEvent& exit) {
  if (exit.unreadable_disk)
    return {{.kind = Reason::Kind::kExit, .error = kraft::line(kraft::Error::kKafkaStorageError)}};
  // After an immediate restart, the previous run's reason carries the time of this run's launch.
  const Time from = std::min(exit.launched + Duration(1), exit.at);
  return narrative.facts().reasons.distinct(from, exit.at, [&](NodeId node, const Reason& reason) {
    return reason.kind == Reason::Kind::kExit && std::ranges::count(exit.nodes, node) > 0;
  });
}

struct Service {
  Time from{};
  Duration length{};
};

/// When the node served, in runs that began at or after `from`: a broker once it is unfenced, and others at once.
std::vector<Service> services(const Narrative& narrative, NodeId node, Time from) {
  std::vector<Service> found;
  const Episodes& episodes = narrative.episodes();
  const Causes absences = episodes.between(Kind::kProcessDown, {node}, Time::min(), kraft::kNever);
  for (auto id = absences.begin(); id != absences.end(); ++id) {
    const std::optional<Time> started = episodes[*id].to;
    if (!started || *started < from) continue;
    const Time to = id + 1 == absences.end() ? narrative.facts().end : episodes[id[1]].at;
    const Causes unfenced = episodes.between(Kind::kBrokersBack, {node}, *started, to);
    if (!cluster::is_broker(node)) found.push_back({*started, to - *started});
    if (!unfenced.empty()) found.push_back({episodes[unfenced.front()].at, to - episodes[unfenced.front()].at});
  }
  return found;
}

bool was_healthy_between(const Narrative& narrative, const FailedRun& earlier, const FailedRun& later) {
  const auto is_healthy = [&](const Service& service) {
    return std::min(service.length, later.failed_at() - service.from) >= kHealthyRun;
  };
  return std::ranges::any_of(services(narrative, later.exit->nodes.back(), earlier.exit->at), is_healthy);
}

/// A process has recovered once it has served for longer than in any of the loop's runs.
std::optional<Time> recovered_at(const Narrative& narrative, const CrashLoop& loop) {
  Duration longest{};
  for (const Service& service : services(narrative, loop.nodes().back(), loop.runs.front().exit->at)) {
    if (service.from < loop.runs.back().exit->at) {
      longest = std::max(longest, service.length);
    } else if (service.length > std::min(longest, kHealthyRun)) {
      return service.from;
    }
  }
  return std::nullopt;
}

}  // namespace loops
}  // namespace

bool FailedRun::fails_like(const FailedRun& other) const {
  if (probe == nullptr || other.probe == nullptr) {
    const auto is_same = [](const Reason& a, const Reason& b) { return a.key == b.key && a.error == b.error; };
    return probe == other.probe && std::ranges::equal(reasons, other.reasons, is_same);
  }
  return probe->startup_probe == other.probe->startup_probe && probe->obstacle == other.probe->obstacle;
}

std::vector<CrashLoop> crash_loops(const Narrative& narrative) {
  std::vector<CrashLoop> found;
  std::map<NodeId, CrashLoop> current;  // by the first node of the process
  std::map<NodeId, const SupervisorEvent*> probes;
  const auto close = [&](CrashLoop& loop) {
    if (loop.runs.size() > 1) {
      loop.recovered = loops::recovered_at(narrative, loop);
      found.push_back(loop);
    }
    loop = {};
  };
  for (const Episode& episode : supervisor_events(narrative.episodes())) {
    const auto& event = episode.as<SupervisorEvent>();
    CrashLoop& loop = current[event.nodes.front()];
    const SupervisorEvent*& probe = probes[event.nodes.front()];
    if (event.type == SupervisorEvent::Type::kProbeFailed) probe = &event;
    if (event.type == SupervisorEvent::Type::kGiveUp) {
      loop.given_up = &event;
      close(loop);
    }
    if (event.type != SupervisorEvent::Type::kExit) continue;
    FailedRun run{.exit = &event, .probe = probe != nullptr && probe->launched == event.launched ? probe : nullptr};
    if (run.probe == nullptr && loops::is_killed_by_fault(narrative.seen(), event)) continue;
    if (run.probe == nullptr) run.reasons = loops::exit_reasons(narrative, event);
    if (!loop.runs.empty() && loops::was_healthy_between(narrative, loop.runs.back(), run)) close(loop);
    loop.runs.push_back(std::move(run));
  }
  for (auto& [node, loop] : current) close(loop);
  std::ranges::stable_sort(found, {}, &CrashLoop::from);
  return found;
}

bool is_in_loop(const std::vector<CrashLoop>& loops, NodeId node, Time at) {
  return std::ranges::any_of(
      loops, [&](const CrashLoop& loop) { return loop.covers(at) && std::ranges::count(loop.nodes(), node) > 0; });
}

}  // namespace kraftsim::measure
