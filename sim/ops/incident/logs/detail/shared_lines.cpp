// A process that dies without a line counts as running, so its lines are left unattributed and not misattributed.
#include "sim/ops/incident/logs/detail/shared_lines.hpp"

#include <algorithm>
#include <limits>
#include <ranges>

namespace kraftsim::incident {
namespace {

using enum EventType;

/// For each moment, the only process that was running, if there was exactly one.
class Lifetimes {
 public:
  explicit Lifetimes(const Stream& stream) {
    std::set<Node> seen;
    std::set<Node> running = stream.writers;
    for (const Event& event : stream.events) {
      if (event.node.is_known() && seen.insert(event.node).second && is(event, kStarting)) running.erase(event.node);
    }
    const auto only = [&] { return running.size() == 1 ? *running.begin() : Node{}; };
    only_from_[std::numeric_limits<Millis>::min()] = only();
    for (const Event& event : stream.events) {
      const bool ends_process = is(event, kShutDown) && event.detail == 0;
      if (!is(event, kStarting) && !ends_process) continue;
      if (!event.node.is_known()) {
        unnamed_starts_.insert(event.at);
        continue;
      }
      if (is(event, kStarting)) running.insert(event.node);
      if (is(event, kShutDown)) running.erase(event.node);
      only_from_[event.at] = only();
    }
  }

  [[nodiscard]] Node only_at(Millis at) const {
    const auto start = unnamed_starts_.lower_bound(at - kMinute);
    if (start != unnamed_starts_.end() && *start <= at) return {};
    return std::prev(only_from_.upper_bound(at))->second;
  }

 private:
  std::map<Millis, Node> only_from_;
  std::set<Millis> unnamed_starts_;
};

/// A process that logs an event of the first type logs one of the second type within this time.
struct Sequel {
  EventType first;
  EventType second;
  Millis within;
};
constexpr Sequel kSequels[] = {
    {kSignalled, kShuttingDown, kSecond},
    {kSessionEstablished, kRegistered, 5 * kSecond},
    {kSessionLost, kSessionEstablished, 5 * kSecond},
};

/// Unknown unless all the candidates are of one node.
Node node_of_sequel(const std::deque<Event>& events, std::size_t index) {
  constexpr std::size_t kMostSearched = 500;
  const Event& event = events[index];
  const Sequel* const sequel = std::ranges::find(kSequels, event.type, &Sequel::first);
  if (sequel == std::end(kSequels)) return {};
  std::set<Node> nodes;
  for (std::size_t i = index + 1; i < events.size() && events[i].at <= event.at + sequel->within; ++i) {
    if (i > index + kMostSearched) return {};
    if (events[i].type == sequel->second) nodes.insert(events[i].node);
  }
  return nodes.size() == 1 ? *nodes.begin() : Node{};
}

/// The stream gives a new session to the broker that starts, which is a guess if several do.
void forget_ambiguous_sessions(std::deque<Event>& events) {
  constexpr Millis kUntilSession = 10 * kSecond;
  constexpr std::uint8_t kConnecting = 3;
  Millis last_start = 0;
  Millis ambiguous_until = 0;
  for (Event& event : events) {
    if (is(event, kSessionEstablished) && event.at < ambiguous_until) event.node = {};
    if (!is(event, kStarting) || event.detail != kConnecting) continue;
    if (event.at < last_start + kUntilSession / 2) ambiguous_until = event.at + kUntilSession;
    last_start = event.at;
  }
}

/// The lines of a start belong to the node that becomes ready next, if no other start is under way.
void attribute_single_starts(std::deque<Event>& events) {
  constexpr Millis kLongestStart = 10 * kMinute;
  std::vector<Event*> lines;  // since the last start ended
  std::map<std::uint8_t, int> steps;
  int unfinished = 0;  // of the starts before those lines
  Millis last_step = 0;
  for (Event& event : events) {
    if (!is(event, kStarting, kListening, kReady, kFatalError)) continue;
    if (event.at > last_step + kLongestStart) {
      lines.clear();
      steps.clear();
      unfinished = 0;
    }
    if (is(event, kStarting)) {
      ++steps[event.detail];
      last_step = event.at;
    }
    if (is(event, kStarting, kListening)) {
      lines.push_back(&event);
      continue;
    }
    const int begun = steps.empty() ? 0 : std::ranges::max(std::views::values(steps));
    const auto is_of_other = [&](const Event* each) { return each->node.is_known() && each->node != event.node; };
    const bool is_single = begun == 1 && unfinished == 0 && std::ranges::none_of(lines, is_of_other);
    if (is_single && is(event, kReady)) {
      for (Event* const each : lines) each->node = event.node;
    }
    // One failure can log several fatal lines.
    unfinished = std::max(0, unfinished + begun - (is_single || is(event, kReady) ? 1 : 0));
    lines.clear();
    steps.clear();
  }
}

void attribute_events(std::deque<Event>& events, const Lifetimes& lifetimes) {
  std::map<std::int64_t, Node> owners;
  const auto has_session = [](const Event& event) {
    return event.value != 0 && is(event, kSessionEstablished, kSessionTimeout, kSessionLost, kSessionInterrupted);
  };
  const auto note_owner = [&](const Event& event) {
    if (has_session(event) && event.node.is_known()) owners.try_emplace(event.value, event.node);
  };
  const auto ask_owner = [&](Event& event) {
    const auto owner = has_session(event) ? owners.find(event.value) : owners.end();
    if (owner != owners.end()) event.node = owner->second;
  };
  for (Event& event : events) {
    ask_owner(event);
    if (!event.node.is_known()) event.node = lifetimes.only_at(event.at);
    note_owner(event);
  }
  // A sequel can itself be attributed by its sequel, so this pass runs backwards.
  for (std::size_t i = events.size(); i-- > 0;) {
    ask_owner(events[i]);
    if (!events[i].node.is_known()) events[i].node = node_of_sequel(events, i);
    note_owner(events[i]);
  }
  std::ranges::for_each(events, ask_owner);
}

}  // namespace

void attribute_shared_lines(Stream& stream, std::map<Node, NodeLog>& logs) {
  attribute_single_starts(stream.events);
  const Lifetimes lifetimes(stream);
  forget_ambiguous_sessions(stream.events);
  attribute_events(stream.events, lifetimes);
  std::map<Citation, Node> writers;
  for (const Event& event : stream.events) {
    if (!event.node.is_known()) continue;
    logs[event.node].activity.push_back({event.at, event.at, event.source, event.source});
    writers.emplace(event.source, event.node);
  }
  for (ErrorRun& run : stream.errors.runs) {
    const auto writer = writers.find(run.source);
    if (!run.node.is_known()) run.node = writer != writers.end() ? writer->second : lifetimes.only_at(run.from);
  }
  for (const Activity& activity : stream.log.activity) {
    const Node only = lifetimes.only_at(activity.from);
    if (only.is_known() && only == lifetimes.only_at(activity.to)) logs[only].activity.push_back(activity);
  }
}

}  // namespace kraftsim::incident
