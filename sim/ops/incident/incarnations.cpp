// A start logs several lines in a fixed order, any of which can be missing. One that is out of order is a new start.
#include "sim/ops/incident/incarnations.hpp"

namespace kraftsim::incident {
namespace {

constexpr Millis kLongestExit = 45 * kSecond;
constexpr Millis kRepeatedStep = 5 * kSecond;  // a single ZooKeeper server reads its configuration twice

/// The earlier lines of a start may name no node, and a process may fail before it logs its start.
bool shows_unlogged_start(const Event& event, const Incarnation& last) {
  if (is(event, EventType::kFatalError)) return last.exit != nullptr && event.at > last.exit->at + kLongestExit;
  const Event* const previous = last.exit != nullptr ? last.exit : last.ready;
  return is(event, EventType::kReady) && !event.node.is_zookeeper && previous != nullptr &&
         event.at > previous->at + kRepeatedStep;
}

}  // namespace

std::string fatal_exit_text(const Logs& logs, const Incarnation& incarnation) {
  const Event& exit = *incarnation.exit;
  const ErrorRun* const cause = cause_of_exit(logs, exit.node, exit.at, exit.source);
  return (incarnation.fails_to_start() ? "fails to start" : "exits after a fatal error") +
         (cause != nullptr ? ": " + error_text(logs, *cause) : "");
}

std::map<Node, std::vector<Incarnation>> find_incarnations(const Logs& logs) {
  using enum EventType;
  constexpr Millis kScriptOutput = kMinute;  // an entry point can log for that long before the server does
  constexpr int kBrokerStep = 4;             // follows the start of the controller in a combined node
  struct Progress {
    int step = 0;
    Millis step_at = 0;
    const Event* first = nullptr;
    bool has_partitions = false;
    bool has_epoch = false;
  };
  std::map<Node, std::vector<Incarnation>> all;
  std::map<Node, Progress> progress;
  for (const auto& [node, log] : logs.nodes) {
    if (!log.activity.empty()) all[node].push_back({node});
  }
  for (const Event& event : logs.events) {
    std::vector<Incarnation>& own = all[event.node];
    Progress& state = progress[event.node];
    if (own.empty()) own.push_back({event.node});
    if (is(event, kStarting)) {
      const Incarnation& last = own.back();
      const bool continues_start = event.detail == kBrokerStep && logs.nodes.at(event.node).is_voter;
      if (state.first == nullptr && logs.nodes.at(event.node).activity.front().from >= event.at - kScriptOutput) {
        own.back().start = &event;
      } else if ((last.start == nullptr && !continues_start) || last.ready != nullptr || last.exit != nullptr ||
                 (event.detail <= state.step && (state.step > 1 || event.at > state.step_at + kRepeatedStep))) {
        own.push_back({event.node, &event});
      }
      state.step = event.detail;
      state.step_at = event.at;
    } else if (shows_unlogged_start(event, own.back())) {
      own.push_back({event.node, &event});
    }
    Incarnation& current = own.back();
    const auto keep_first = [&](const Event*& slot, bool applies) {
      slot = slot == nullptr && applies ? &event : slot;
    };
    keep_first(state.first, true);
    if (current.start == nullptr && (is(event, kListening) || (is(event, kReady) && !event.node.is_zookeeper)))
      current.start = state.first;
    keep_first(current.listening, is(event, kListening));
    // Before 3.6, ZooKeeper logs nothing later in a start than the result of its election.
    keep_first(current.ready, is(event, kReady, kFollowing, kEnsembleEstablished));
    if (is(event, kFatalError) && current.ready == nullptr && current.start != nullptr && current.exit != nullptr &&
        is(*current.exit, kShuttingDown))
      current.exit = &event;  // a server that fails to start shuts down before it exits
    keep_first(current.exit, is(event, kSignalled, kShuttingDown, kFatalError));
    keep_first(current.log_loading, is(event, kCleanStart, kUncleanStart));
    // Before 3.5, Kafka also reports that a new, empty directory has no clean shutdown file.
    if (is(event, kEmptyStart) && current.log_loading != nullptr && current.log_loading->detail == 1)
      current.log_loading = nullptr;
    keep_first(current.empty_disk,
               current.log_loading == nullptr && ((is(event, kEmptyStart) && state.has_partitions) ||
                                                  (is(event, kEmptyQuorumState) && state.has_epoch)));
    state.has_partitions |= is(event, kHostsPartition, kIsrExpanded, kIsrShrinkProposed);
    state.has_epoch |= is(event, kLeader, kFollower) && logs.nodes.at(event.node).is_voter;
  }
  return all;
}

}  // namespace kraftsim::incident
