// Runs the steps of the analysis in order, and notes what the logs lack.
#include "sim/ops/incident/incident.hpp"

#include <fmt/format.h>

#include <array>

#include "sim/model/spec/versions.hpp"
#include "sim/ops/incident/detail/replay/explanation_test.hpp"
#include "sim/ops/incident/detail/zone_alignment.hpp"

namespace kraftsim::incident {
namespace {

std::vector<ClockOffset> correct_clocks(Logs& logs) {
  std::vector<ClockOffset> offsets = align_time_zones(logs);
  for (const ClockOffset& skew : correct_clock_skew(logs)) {
    const auto same = std::ranges::find(offsets, skew.node, &ClockOffset::node);
    (same != offsets.end() ? *same : offsets.emplace_back(ClockOffset{skew.node})).correction += skew.correction;
  }
  return offsets;
}

void note_gaps(Logs& logs, const History& history) {
  constexpr Millis kLongestSilence = kHour;
  std::set<Node> missing;
  std::set<Node> filtered;
  std::set<Node> without_controller;
  std::set<Node> ended;
  std::set<Node> quiet;
  const bool has_info = std::ranges::any_of(logs.nodes, [](const auto& each) { return each.second.has_server_info; });
  const auto is_kafka = [](const auto& each) { return !each.first.is_zookeeper; };
  const bool has_peers = std::ranges::count_if(logs.nodes, is_kafka) > 1;
  for (const auto& [node, log] : logs.nodes) {
    const bool is_quiet = log.is_quiet && has_info && !log.server_log_from;
    if (is_quiet) quiet.insert(node);
    if (log.activity.empty()) {
      if (!is_quiet) missing.insert(node);
      continue;
    }
    if (!log.has_server_info && !is_quiet) filtered.insert(node);
    const auto is_exit = [own = node](const Event& event) {
      return event.node == own && is(event, EventType::kShuttingDown, EventType::kFatalError);
    };
    const Millis last = log.activity.back().to;
    if (log.is_broker && last + kLongestSilence < logs.to &&
        first_event(logs, last - kLongestSilence, last, is_exit) == nullptr)
      ended.insert(node);
    const bool led =
        std::ranges::count(history.quorum, node, &Term::leader) > 0 || node == history.controller_at(kNever);
    if (led && has_peers && !log.controller_log_from) without_controller.insert(node);
  }
  const auto add = [&](const std::set<Node>& nodes, std::string_view start, std::string_view consequence) {
    if (!nodes.empty()) logs.gaps.push_back(fmt::format("{}: {}. {}", start, node_names(logs, nodes), consequence));
  };
  add(missing, "These nodes have no log", "Only what the other nodes report about them is shown.");
  add(filtered, "These nodes have no INFO lines of the server (server.log)",
      "Starts, exits and elections are logged at INFO, so faults can be missed.");
  add(without_controller, "These active controllers have no lines of the controller (controller.log)",
      "Their fencing of brokers is not shown.");
  if (!quiet.empty())
    logs.notes.push_back(fmt::format("The server logs of these nodes have no line: {}.", node_names(logs, quiet)));
  if (!ended.empty())
    logs.notes.push_back(fmt::format("These nodes are idle, or their logs are cut, for the last hour or more: {}.",
                                     node_names(logs, ended)));
  const auto is_alone = [](const Event& event) { return is(event, EventType::kSecondProcess) && event.detail == 1; };
  if (const Event* const failure = first_event(logs, 0, kNever, is_alone)) {
    logs.gaps.push_back(
        fmt::format("A process fails to start as {} ({}), because another is running. The "
                    "logs do not show the start of that one.",
                    node_name(logs, failure->node), logs.cite(failure->source)));
  }
  if (logs.nodes.empty()) logs.gaps.emplace_back("No line names its node, so only errors are shown.");
  if (logs.has_zookeeper && !has_ensemble_logs(logs))
    logs.notes.emplace_back(
        "Without the logs of all ZooKeeper servers, a fault of the ensemble can be missed, or be attributed to a "
        "broker.");
  if (logs.lines_of_other_processes > 0)
    logs.notes.push_back(
        fmt::format("Lines of tools and clients ({}) were searched only for errors.", logs.lines_of_other_processes));
  if (logs.resolution >= kSecond)
    logs.notes.emplace_back("Some timestamps have whole seconds, so durations can be wrong by one second.");
}

/// The peers of a node date the start of its pause or crash, and the node itself dates the end.
void note_unchecked_clocks(Logs& logs, const std::vector<InferredFault>& faults) {
  const std::set<Node> checked = nodes_with_checked_clocks(logs);
  const auto has_other_log = [&](Node node) {
    return std::ranges::any_of(logs.nodes,
                               [&](const auto& each) { return each.first != node && has_log(logs, each.first); });
  };
  std::set<Node> unchecked;
  for (const InferredFault& fault : faults) {
    if (fault.earliest != fault.latest && has_log(logs, fault.node) && !checked.contains(fault.node) &&
        has_other_log(fault.node))
      unchecked.insert(fault.node);
  }
  if (unchecked.empty()) return;
  logs.notes.push_back(fmt::format(
      "No pair of lines compares the clocks of these nodes with those of their peers: {}. Any clock skew changes the "
      "durations of their faults by as much.",
      node_names(logs, unchecked)));
}

/// A node that its peers cannot reach has not exited if it logs later without a new start.
bool is_refuted(const Logs& logs, const InferredFault& fault) {
  constexpr Millis kLastLinesOfExit = 30 * kSecond;
  const auto is_own_exit = [&](const Event& event) {
    return event.node == fault.node &&
           is(event, EventType::kShuttingDown, EventType::kFatalError, EventType::kStarting);
  };
  return !fault.until && fault.types.front() <= FaultType::kStop && has_log(logs, fault.node) &&
         logs.nodes.at(fault.node).activity.back().to > fault.latest + kLastLinesOfExit &&
         first_event(logs, fault.earliest.value_or(0) - kSecond, kNever, is_own_exit) == nullptr;
}

void drop_refuted_exits(Logs& logs, std::vector<InferredFault>& faults) {
  std::erase_if(faults, [&](const InferredFault& fault) {
    if (!is_refuted(logs, fault)) return false;
    logs.gaps.push_back(fmt::format(
        "The logs do not show why {} was unreachable ({}) while it kept running. Check its address and DNS.",
        node_name(logs, fault.node), logs.cite(fault.evidence.front().line.source)));
    return true;
  });
}

void note_unexplained_returns(Logs& logs, const std::vector<InferredFault>& faults) {
  for (const InferredFault& fault : faults) {
    if (!fault.is_return_unexplained) continue;
    logs.gaps.push_back(fmt::format("The logs have no start of {} between its exit and its later lines ({}).",
                                    node_name(logs, fault.node), logs.cite(fault.evidence.back().line.source)));
  }
}

/// A node retries a connection about once a second, so the logs must go on for longer to show that it succeeded.
void note_open_connection(Logs& logs, const std::vector<Disruption>& disruptions) {
  constexpr Millis kNextAttempt = 2 * kSecond;
  if (std::ranges::any_of(disruptions, &Disruption::is_lasting)) return;
  std::map<Node, const Event*> failures;  // by peer
  for (const Event& event : events_between(logs, logs.to - kNextAttempt, kNever)) {
    if (is(event, EventType::kConnectFailed)) failures[event.peer()] = &event;
    if (is(event, EventType::kListening, EventType::kReady)) failures.erase(event.node);
  }
  for (const auto& [peer, failure] : failures) {
    logs.gaps.push_back(fmt::format("The logs end while {} cannot connect to {} ({}).", node_name(logs, failure->node),
                                    peer == failure->node ? "its own advertised address" : node_name(logs, peer),
                                    logs.cite(failure->source)));
  }
}

void note_open_timeout(Logs& logs, const std::vector<InferredFault>& faults) {
  const Event* open = nullptr;
  for (const Event& event : logs.events) {
    if (is(event, EventType::kFetchTimeout)) open = &event;
    if (is(event, EventType::kLeader, EventType::kFollower)) open = nullptr;
  }
  if (open == nullptr || std::ranges::any_of(faults, [&](const InferredFault& fault) {
        return fault.listening.value_or(fault.until.value_or(kNever)) >= open->at;
      }))
    return;
  logs.gaps.push_back(fmt::format("The logs end after a fetch timeout of {} ({}), and do not show its outcome.",
                                  node_name(logs, open->node), logs.cite(open->source)));
}

/// Without a fault, the timeouts of one node matter if they outlast a broker's session, or last to the end.
void note_repeated_timeouts(Logs& logs) {
  constexpr Millis kLongestGap = 15 * kSecond;
  const Millis session = Timeouts(logs).broker_session;
  std::map<std::pair<Node, Node>, std::pair<Millis, Millis>> series;
  for (const Event& event : logs.events) {
    if (!is(event, EventType::kRequestTimeout, EventType::kConnectTimeout)) continue;
    auto& [first, last] = series[{event.node, event.peer()}];
    if (event.at > last + kLongestGap) first = event.at;
    last = event.at;
    if (last < first + session && (last < first + kSecond || last + session < logs.to)) continue;
    logs.gaps.push_back(fmt::format("The logs do not show why {} times out repeatedly waiting for {} ({}).",
                                    node_name(logs, event.node), node_name(logs, event.peer()),
                                    logs.cite(event.source)));
    return;
  }
}

/// In ZooKeeper mode, no line may name the controller until it is replaced. Only its own fault leads to that.
void add_first_controller(const Logs& logs, const std::vector<InferredFault>& faults, Terms& terms) {
  if (terms.empty() || !terms.front().elected || terms.front().epoch <= 1) return;
  const Term next = terms.front();
  std::vector<const InferredFault*> ongoing;
  for (const InferredFault& fault : faults) {
    if (logs.nodes.at(fault.node).is_broker && fault.node != next.leader && fault.at <= *next.elected &&
        *next.elected <= fault.listening.value_or(fault.until.value_or(kNever)) + kMinute / 2)
      ongoing.push_back(&fault);
  }
  if (ongoing.size() == 1)
    terms.insert(terms.begin(), {.leader = ongoing.front()->node, .epoch = next.epoch - 1, .source = next.source});
}

/// A serious error matters until its node restarts, and any other for a few minutes.
const ErrorGroup* find_open_error(const Incident& incident) {
  constexpr Millis kRecent = 5 * kMinute;
  const auto is_open = [&](const ErrorGroup& group) {
    const ErrorRun* const run = group.last_unexplained;
    if (run == nullptr || group.is_of_other_process) return false;
    const auto is_restart = [&](const Event& event) {
      return event.node == run->node && is(event, EventType::kStarting);
    };
    const bool is_serious = incident.logs.error_templates[run->template_index].kind >= ErrorKind::kSerious;
    return (is_serious || run->to + kRecent > incident.logs.to) &&
           first_event(incident.logs, run->to + 1, kNever, is_restart) == nullptr;
  };
  const auto found = std::ranges::find_if(incident.errors, is_open);
  return found != incident.errors.end() ? &*found : nullptr;
}

FinalState find_final_state(const Incident& incident) {
  using enum FinalState;
  std::map<Node, const InferredFault*> last_faults;
  for (const InferredFault& fault : incident.faults) last_faults[fault.node] = &fault;
  const auto is_stopped = [&](const auto& each) {
    const InferredFault* const fault = last_faults[each.first];
    return fault != nullptr && !fault->until && fault->types.front() == FaultType::kStop && fault->failed_starts == 0;
  };
  const auto is_stopped_or_zookeeper = [&](const auto& each) { return each.first.is_zookeeper || is_stopped(each); };
  const auto hangs = [](const Disruption& each) {
    return each.is_lasting && each.kind == Disruption::Kind::kNoZookeeper;
  };
  if (std::ranges::none_of(incident.disruptions, hangs) && std::ranges::any_of(incident.logs.nodes, is_stopped) &&
      std::ranges::all_of(incident.logs.nodes, is_stopped_or_zookeeper))
    return kStopped;
  FinalState state =
      incident.open_error != nullptr || !incident.logs.gaps.empty() || incident.history.conflict ? kUnknown : kWorking;
  for (const Disruption& each : incident.disruptions) {
    if (each.is_lasting)
      state = std::max(state, each.may_have_ended ? kUnknown : each.is_outage() ? kBroken : kDegraded);
  }
  return state;
}

Verdict find_verdict(const Incident& incident) {
  if (incident.history.conflict) return Verdict::kInconsistent;
  if (!incident.faults.empty() || !incident.disruptions.empty()) return Verdict::kIncident;
  const bool has_unexplained = std::ranges::any_of(incident.errors, &ErrorGroup::is_unexplained_on_server);
  return has_unexplained || !incident.logs.gaps.empty() ? Verdict::kInconclusive : Verdict::kAllClear;
}

}  // namespace

std::string line(Verdict verdict) {
  constexpr std::array kNames{"all_clear", "incident", "inconclusive", "inconsistent"};
  return kNames.at(static_cast<std::size_t>(verdict));
}

std::string line(FinalState state) {
  constexpr std::array kNames{"working", "unknown", "stopped", "degraded", "broken"};
  return kNames.at(static_cast<std::size_t>(state));
}

Incident::Incident(Logs read) : logs(std::move(read)), clock_offsets(correct_clocks(logs)), history(logs), nodes(logs) {
  if (logs.release && cluster::is_release(*logs.release))
    logs.oldest_release = logs.newest_release = cluster::version_number(*logs.release);
  note_gaps(logs, history);
  const auto incarnations = find_incarnations(logs);
  if (!history.conflict) faults = infer_faults(logs, history, incarnations);
  drop_refuted_exits(logs, faults);
  note_unexplained_returns(logs, faults);
  note_unchecked_clocks(logs, faults);
  note_open_timeout(logs, faults);
  if (faults.empty()) note_repeated_timeouts(logs);
  add_first_controller(logs, faults, history.zookeeper_controllers);
  const Findings findings{logs, history, incarnations, faults, nodes};
  observed = observe(findings);
  if (test_explanations(*this)) {
    observed = {};  // it can be large
    observed = observe(findings);
  }
  if (!history.conflict) disruptions = find_disruptions(findings, observed);
  note_open_connection(logs, disruptions);
  errors = group_errors(findings, disruptions);
  open_error = find_open_error(*this);
  final_state = find_final_state(*this);
  verdict = find_verdict(*this);
}

}  // namespace kraftsim::incident
