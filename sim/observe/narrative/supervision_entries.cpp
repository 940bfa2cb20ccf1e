// The wording of the supervisor's entries. Each names the setting that decides the outcome.
#include "sim/observe/narrative/detail/entries.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <utility>

#include "sim/model/spec/supervision_spec.hpp"
#include "sim/observe/narrative/detail/crash_loops.hpp"
#include "sim/observe/narrative/reason_text.hpp"

namespace kraftsim::measure {
namespace {
namespace supervision {

using Type = SupervisorEvent::Type;

constexpr Duration kSimultaneous = std::chrono::seconds(10);  // loops that begin this close share an entry

std::string length_text(Duration length) { return length == Duration{} ? "0 s" : about(length); }

std::string_view manager(const SupervisorEvent& event) { return title(event.settings->manager); }

const cluster::ProbeSpec& probe_of(const SupervisorEvent& failure) {
  return *(failure.startup_probe ? failure.settings->startup_probe : failure.settings->liveness_probe);
}

std::string probe_key(const SupervisorEvent& failure) {
  return failure.startup_probe ? "startup_probe" : "liveness_probe";
}

std::string_view obstacle_text(ProbeObstacle obstacle, cluster::Coordination mode) {
  switch (obstacle) {
    case ProbeObstacle::kJvmStart: return "while the JVM is starting";
    case ProbeObstacle::kRegistration:
      return mode == cluster::Coordination::kKraft ? "while the broker waits to be registered and unfenced"
                                                   : "while the broker waits to be registered";
    case ProbeObstacle::kLogLoading: return "while the broker loads its logs";
    case ProbeObstacle::kPause: return "while the process is paused";
    case ProbeObstacle::kBlockedAppends: return "while the broker's appends are blocked by its disk";
    case ProbeObstacle::kShutdown: return "while the process shuts down";
  }
  return {};
}

/// What the start would have needed, if the probe ended one.
std::string needed_text(const Narrative& narrative, const SupervisorEvent& failure) {
  if (failure.obstacle == ProbeObstacle::kJvmStart) {
    return fmt::format(", but JVM start-up takes {} (recovery.process_start)", about(narrative.seen().start_delay));
  }
  if (failure.obstacle != ProbeObstacle::kLogLoading) return {};
  const Causes found = narrative.episodes().between(Kind::kLogLoading, failure.nodes, failure.launched, failure.at);
  if (found.empty()) return {};
  const Episode& loading = narrative.episodes()[found.front()];
  const cluster::LogLoading& work = loading.as<Progress<cluster::LogLoading>>().first;
  return fmt::format(", but the start needs at least {}, including {} of log {}",
                     about(loading.at + work.expected - failure.launched), about(work.expected),
                     work.unclean ? "recovery" : "loading");
}

/// "the liveness probe (port) fails while ...; it allows 40 s (...), but ..."
std::string probe_text(const Narrative& narrative, const SupervisorEvent& failure) {
  const cluster::ProbeSpec& probe = probe_of(failure);
  const std::string failed =
      fmt::format("the {} probe ({} check) fails {}", failure.startup_probe ? "startup" : "liveness", line(probe.check),
                  obstacle_text(failure.obstacle, narrative.seen().coordination));
  const std::string checks =
      fmt::format("failure_threshold {}, period {}", probe.failure_threshold, about(probe.period));
  if (failure.at - failure.launched != probe.budget()) {
    const bool waits = probe.check == cluster::ProbeSpec::Check::kRequest;
    return fmt::format("{} ({}: {}{}){}", failed, probe_key(failure), checks,
                       waits ? ", timeout " + about(probe.timeout) : "", needed_text(narrative, failure));
  }
  return fmt::format("{}; it allows {} ({}: initial_delay {}, {}){}", failed, length_text(probe.budget()),
                     probe_key(failure), length_text(probe.initial_delay), checks, needed_text(narrative, failure));
}

Reason probe_reason(const SupervisorEvent& failure) {
  return {.kind = Reason::Kind::kExit,
          .request = failure.startup_probe ? "the startup probe" : "the liveness probe",
          .key = std::string(failure.startup_probe ? cluster::kStartupProbeKey : cluster::kLivenessProbeKey),
          .timeout = probe_of(failure).budget()};
}

Reason start_limit_reason(const SupervisorEvent& event) {
  return {.kind = Reason::Kind::kExit,
          .request = "a start",
          .key = std::string(cluster::kStartLimitKey),
          .timeout = event.settings->start_limit_interval};
}

std::string failure_text(const Narrative& narrative, const FailedRun& run) {
  if (run.probe != nullptr) return probe_text(narrative, *run.probe);
  if (!run.reasons.empty()) {
    const Reason& reason = run.reasons.front();
    const bool is_bare_error = reason.request.empty() && !reason.timeout && !reason.error.empty();
    return (is_bare_error ? "the process exits with " : "") + describe(reason, narrative.seen().naming());
  }
  const Causes resigned = narrative.episodes().between(Kind::kGaveUp, run.exit->nodes, run.exit->at, run.exit->at);
  return resigned.empty() ? "the process exits by itself" : narrative.episodes()[resigned[0]].as<cluster::GaveUp>().why;
}

std::string give_up_text(const SupervisorEvent& event) {
  return fmt::format("after {} within {} (start_limit)", plural(event.settings->start_limit, "start", "starts"),
                     about(event.settings->start_limit_interval));
}

std::string period_text(const CrashLoop& loop) {
  Duration shortest = Duration::max();
  Duration longest{};
  for (std::size_t i = 1; i < loop.runs.size(); ++i) {
    const Duration gap = loop.runs[i].failed_at() - loop.runs[i - 1].failed_at();
    shortest = std::min(shortest, gap);
    longest = std::max(longest, gap);
  }
  if (longest - shortest <= longest / 10) return about(longest);
  return about(shortest) + " to " + about(longest);
}

/// One run of each kind of failure in the loop, in order of first occurrence.
std::vector<const FailedRun*> distinct_failures(const CrashLoop& loop) {
  std::vector<const FailedRun*> failures;
  for (const FailedRun& run : loop.runs) {
    const auto is_alike = [&](const FailedRun* other) { return run.fails_like(*other); };
    if (std::ranges::none_of(failures, is_alike)) failures.push_back(&run);
  }
  return failures;
}

std::string ending_text(const Narrative& narrative, const CrashLoop& loop, Duration length) {
  std::string text;
  const SupervisorEvent& last = *loop.runs.back().exit;
  if (loop.given_up != nullptr) {
    text = fmt::format("{} gives up {}. ", manager(last), give_up_text(*loop.given_up));
  } else if (!loop.recovered && last.at + last.delay > narrative.facts().end) {
    text = fmt::format("The back-off has reached {}. ", about(last.delay));
  }
  if (loop.recovered) return text + fmt::format("The process serves again {} after its first exit", about(length));
  return text + fmt::format("The process has not recovered when the run ends, {} later", about(length));
}

void add_loop(Narrative& narrative, const CrashLoop& loop, const std::vector<NodeId>& nodes) {
  const Time at = std::max(loop.from(), narrative.began());
  const Duration length = std::max(loop.recovered.value_or(narrative.facts().end), at) - at;
  std::string causes;
  std::vector<Reason> reasons;
  for (const FailedRun* run : distinct_failures(loop)) {
    causes += (causes.empty() ? "" : ". Also, ") + failure_text(narrative, *run);
    reasons.insert(reasons.end(), run->reasons.begin(), run->reasons.end());
    if (run->probe != nullptr) reasons.push_back(probe_reason(*run->probe));
  }
  if (loop.given_up != nullptr) reasons.push_back(start_limit_reason(*loop.given_up));
  const FailedRun& first = loop.runs.front();
  Causes failures;
  for (const EpisodeId id :
       narrative.episodes().between(first.probe != nullptr ? Kind::kProbeFailed : Kind::kProcessEnded, loop.nodes(),
                                    first.exit->launched, first.exit->at)) {
    merge(failures, narrative.episodes()[id].causes);
  }
  narrative.add({.at = at,
                 .kind = Kind::kCrashLoop,
                 .nodes = nodes,
                 .text = fmt::format("crash loop of {} under {} ({} exits, {} apart): {}. {}", narrative.names(nodes),
                                     manager(*loop.runs.front().exit), grouped(std::ssize(loop.runs)),
                                     period_text(loop), causes, ending_text(narrative, loop, length)),
                 .duration = length,
                 .reasons = std::move(reasons),
                 .open = !loop.recovered,
                 .count = std::ssize(loop.runs)},
                failures);
}

bool are_alike(const CrashLoop& a, const CrashLoop& b) {
  const auto is_close = [](Time x, Time y) { return std::chrono::abs(x - y) < kSimultaneous; };
  return is_close(a.from(), b.from()) && is_close(a.recovered.value_or(Time{}), b.recovered.value_or(Time{})) &&
         (a.given_up == nullptr) == (b.given_up == nullptr) &&
         manager(*a.runs.front().exit) == manager(*b.runs.front().exit) &&
         std::ranges::equal(a.runs, b.runs, &FailedRun::fails_like);
}

void add_loops(Narrative& narrative, const std::vector<CrashLoop>& loops) {
  std::vector<bool> added(loops.size());
  for (std::size_t i = 0; i < loops.size(); ++i) {
    if (added[i]) continue;
    std::vector<NodeId> nodes;
    for (std::size_t j = i; j < loops.size(); ++j) {
      if (added[j] || !are_alike(loops[i], loops[j])) continue;
      added[j] = true;
      nodes.insert(nodes.end(), loops[j].nodes().begin(), loops[j].nodes().end());
    }
    add_loop(narrative, loops[i], ascending(std::move(nodes)));
  }
}

/// The event's entry, without its cause; none if it needs none.
std::optional<Entry> entry_of(const Narrative& narrative, const SupervisorEvent& event) {
  const std::string names = narrative.names(event.nodes);
  Entry entry{.at = event.at, .kind = Kind::kSupervisorRestart, .nodes = event.nodes};
  switch (event.type) {
    case Type::kExit:
      if (event.at + event.delay <= narrative.facts().end) return std::nullopt;
      entry.text = fmt::format("{} delays the restart of {} by {}, beyond the end of the run", manager(event), names,
                               about(event.delay));
      entry.visibility.state = Visibility::State::kAnnounced;
      return entry;
    case Type::kRestart:
      entry.text = fmt::format("{} restarts {} {}{}", manager(event), names,
                               event.delay == Duration{} ? "immediately" : "after a back-off of " + about(event.delay),
                               start_delay_text(narrative.seen()));
      return entry;
    case Type::kGiveUp:
      entry.kind = Kind::kStartLimitReached;
      entry.reasons = {start_limit_reason(event)};
      entry.text = fmt::format("{} stops restarting {} {}", manager(event), names, give_up_text(event));
      return entry;
    case Type::kProbeFailed:
      entry.kind = Kind::kProbeFailed;
      entry.text = fmt::format("{} terminates {}: {}", manager(event), names, probe_text(narrative, event));
      entry.reasons = {probe_reason(event)};
      return entry;
    case Type::kKill: break;  // the shutdown's entry reports it
  }
  return std::nullopt;
}

}  // namespace supervision
}  // namespace

std::string start_delay_text(const RunInputs& seen) {
  if (seen.start_delay == Duration{}) return {};
  return fmt::format("; JVM start-up takes {} (recovery.process_start)", about(seen.start_delay));
}

void add_supervision_entries(Narrative& narrative) {
  const std::vector<CrashLoop> loops = crash_loops(narrative);
  supervision::add_loops(narrative, loops);
  for (const Episode& episode : supervisor_events(narrative.episodes())) {
    const auto& event = episode.as<SupervisorEvent>();
    if (event.at < narrative.began()) continue;
    std::optional<Entry> entry = supervision::entry_of(narrative, event);
    if (!entry) continue;
    const bool is_stated_by_loop =
        !entry->visibility.has_occurred() && is_in_loop(loops, event.nodes.front(), event.at);
    if (is_stated_by_loop) continue;
    narrative.add(*std::move(entry), {episode.id});
  }
}

}  // namespace kraftsim::measure
