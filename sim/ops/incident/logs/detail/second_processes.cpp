// A node is running until its log shows an exit. Only events of a start or an exit are removed, because
// the node goes on logging the others.
#include "sim/ops/incident/logs/detail/second_processes.hpp"

#include <algorithm>
#include <limits>
#include <map>
#include <set>
#include <vector>

namespace kraftsim::incident {
namespace {

constexpr Millis kLongestFailure = 30 * kSecond;  // from a fatal error to the last line of the process

/// The fatal errors after which their node logs again, with nothing in between but further failed starts.
std::set<Citation> find_outlived_errors(const Logs& logs) {
  using enum EventType;
  struct Later {
    bool is_running = false;
    Millis until = std::numeric_limits<Millis>::max();  // lines after it can be those of the next process
    Millis exit_from = 0;                               // the lines of one exit, or 0
    Millis exit_to = 0;
  };
  std::map<Node, Later> states;
  std::set<Citation> outlived;
  for (auto event = logs.events.rbegin(); event != logs.events.rend(); ++event) {
    Later& later = states[event->node];
    if (is(*event, kSignalled)) {
      later = {.until = event->at};
    } else if (is(*event, kStarting, kReady, kFollowing, kLeading)) {
      // A start script logs before the server does.
      const bool fails =
          is(*event, kStarting) && event->at + kMinute >= (later.exit_to > 0 ? later.exit_from - kMinute : later.until);
      later = {.is_running = later.is_running && fails, .until = event->at - kMinute};
    } else if (is(*event, kFatalError, kShutDown)) {
      if (event->at + kMinute < later.exit_from)
        later = {.is_running = later.is_running, .until = later.exit_from - kMinute};
      later.exit_to = std::max(later.exit_to, event->at);
      later.exit_from = event->at;
      const std::deque<Activity>& activity = logs.nodes.at(event->node).activity;
      const Millis end = later.exit_to + longest_exit(*event);
      const auto next = std::ranges::upper_bound(activity, end, {}, &Activity::to);
      later.is_running |= next != activity.end() && std::max(next->from, end) <= later.until;
      if (later.is_running) outlived.insert(event->source);
    }
  }
  return outlived;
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
  std::set<Node> exited;
  const std::set<Citation> outlived = find_outlived_errors(logs);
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
      const bool is_outlived = outlived.contains(event.source);
      state.is_running = kind == ErrorKind::kDirectoryInUse ||
                         (is_outlived && (was_running || !exited.contains(event.node))) ||
                         (kind == ErrorKind::kPortInUse && (was_running || event.node.is_zookeeper || is_outlived));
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
      exited.insert(event.node);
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
