// A start logs several lines in a fixed order, any of which can be missing. One that is out of order is a new start.
#include "sim/incident/incarnations.hpp"

namespace kraftsim::incident {

std::string fatal_exit_text(const Logs& logs, const Incarnation& incarnation) {
  const Event& exit = *incarnation.exit;
  const ErrorRun* const cause = cause_of_exit(logs, exit.node, exit.at, exit.source);
  return (incarnation.fails_to_start() ? "fails to start" : "exits after a fatal error") +
         (cause != nullptr ? ": " + error_text(logs, *cause) : "");
}

std::map<Node, std::vector<Incarnation>> find_incarnations(const Logs& logs) {
  using enum EventType;
  constexpr Millis kScriptOutput = kMinute;      // an entry point can log for that long before the server does
  constexpr int kBrokerStep = 4;                 // follows the start of the controller in a combined node
  constexpr Millis kRepeatedStep = 5 * kSecond;  // a single ZooKeeper server reads its configuration twice
  constexpr Millis kLongestExit = 45 * kSecond;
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
    } else if (is(event, kReady) && !event.node.is_zookeeper &&
               (own.back().ready != nullptr || own.back().exit != nullptr) &&
               event.at > (own.back().exit != nullptr ? own.back().exit : own.back().ready)->at + kRepeatedStep) {
      own.push_back({event.node, &event});  // the earlier lines of this start name no node
    } else if (is(event, kFatalError) && own.back().exit != nullptr && event.at > own.back().exit->at + kLongestExit) {
      own.push_back({event.node, &event});  // it fails before it logs its start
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
