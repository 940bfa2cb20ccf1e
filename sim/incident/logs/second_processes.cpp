// A node is running until its log shows an exit. Only events of a start or an exit are removed, because
// the node goes on logging the others.
#include "sim/incident/logs/second_processes.hpp"

#include <algorithm>
#include <map>
#include <vector>

namespace kraftsim::incident {
namespace {

constexpr Millis kLongestFailure = 30 * kSecond;  // from a fatal error to the last line of the process

/// Whether the node logs after a fatal error, well before its next start.
bool outlives(const Logs& logs, const Event& failure) {
  const std::deque<Activity>& activity = logs.nodes.at(failure.node).activity;
  const auto later = std::ranges::upper_bound(activity, failure.at + kLongestFailure, {}, &Activity::from);
  if (later == activity.end()) return false;
  const auto first = std::ranges::upper_bound(logs.events, failure.at, {}, &Event::at);
  const auto last = std::ranges::upper_bound(logs.events, later->from + kMinute, {}, &Event::at);
  return std::none_of(first, last, [&](const Event& event) {
    return event.node == failure.node && is(event, EventType::kStarting, EventType::kFatalError, EventType::kReady);
  });
}

}  // namespace

void separate_second_processes(Logs& logs) {
  using enum EventType;
  struct State {
    bool is_running = false;
    std::vector<Event*> start{};  // of the latest start, unless that has ended
    Millis failing_until = 0;
    Millis started = 0;
  };
  std::map<Node, State> states;
  for (Event& event : logs.events) {
    const auto [known, is_first] = states.try_emplace(event.node);
    State& state = known->second;
    if (is_first)
      state.is_running = !is(event, kStarting) || logs.nodes.at(event.node).activity.front().from < event.at - kMinute;
    // A start need not end: a single ZooKeeper server logs no end of it, and a broker can wait for its controller.
    const bool is_new_start = is(event, kStarting) && event.detail == 1;
    if (is_new_start && state.started > 0 && event.at > state.started + 5 * kSecond) state.is_running = true;
    const bool is_exit = is(event, kFatalError, kShuttingDown);
    if (is(event, kStarting, kSignalled)) state.failing_until = 0;
    if (is_exit && event.at <= state.failing_until) {
      event.count = 0;
    } else if (is(event, kFatalError) && !state.start.empty()) {
      const ErrorRun* const cause = cause_of_exit(logs, event.node, event.at, event.source);
      const ErrorKind kind = cause != nullptr ? logs.error_templates[cause->template_index].kind : ErrorKind::kUnknown;
      const bool was_running = state.is_running;
      // A broker's port can be taken by another broker, but its directory and ZooKeeper's port hardly by another node.
      state.is_running =
          kind == ErrorKind::kDirectoryInUse ||
          (kind == ErrorKind::kPortInUse && (state.is_running || event.node.is_zookeeper || outlives(logs, event)));
      if (state.is_running) {
        for (Event* const earlier : state.start) earlier->count = 0;
        event.type = kSecondProcess;
        event.detail = was_running ? 0 : 1;
        state.failing_until = event.at + kLongestFailure;
      }
      state.start.clear();
      state.started = 0;
    } else if (is_exit || is(event, kSignalled)) {
      state = {};
    } else if (is(event, kReady, kFollowing, kLeading)) {
      state = {.is_running = true};
    } else if (is(event, kStarting) ||
               (!state.start.empty() && is(event, kListening, kCleanStart, kUncleanStart, kEmptyStart,
                                           kSessionEstablished, kResigned, kCandidate, kLeader))) {
      // An earlier start that did not fail belongs to the node itself.
      if (is_new_start && event.at > state.started + 5 * kSecond) state.start.clear();
      if (state.start.empty()) state.started = event.at;
      state.start.push_back(&event);
    }
  }
  std::erase_if(logs.events, [](const Event& event) { return event.count == 0; });
}

}  // namespace kraftsim::incident
