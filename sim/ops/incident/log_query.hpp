// Queries that several steps of the analysis share:
// events by time, the silence of a node, its name, and the configured timeouts.
#pragma once

#include <algorithm>
#include <limits>
#include <ranges>

#include "sim/ops/incident/logs/events.hpp"

namespace kraftsim::incident {

inline constexpr Millis kNever = std::numeric_limits<Millis>::max() / 2;

/// Both ends are included.
[[nodiscard]] inline auto events_between(const Logs& logs, Millis from, Millis to) {
  const auto first = std::ranges::lower_bound(logs.events, from, {}, &Event::at);
  return std::ranges::subrange(first, std::ranges::upper_bound(first, logs.events.end(), to, {}, &Event::at));
}

/// Null if there is none.
template <class Predicate>
[[nodiscard]] const Event* first_event(const Logs& logs, Millis from, Millis to, Predicate is_wanted) {
  for (const Event& event : events_between(logs, from, to)) {
    if (is_wanted(event)) return &event;
  }
  return nullptr;
}

struct Line {
  Millis at = 0;
  Citation source{};
};
/// The lines of a node around a moment. Both have the time of that moment if the node was logging then.
struct Silence {
  std::optional<Line> before;
  std::optional<Line> after;
};
[[nodiscard]] Silence silence_around(const Logs& logs, Node node, Millis at);
[[nodiscard]] bool has_log(const Logs& logs, Node node);
/// Whether the node's server log begins by then, so that what it lacks is evidence.
[[nodiscard]] bool is_covered(const Logs& logs, Node node, Millis at);
/// Whether ZooKeeper servers are known, and the log of each begins by then.
[[nodiscard]] bool has_ensemble_logs(const Logs& logs, Millis at = kNever);
/// A voter of the KRaft quorum, or a ZooKeeper server.
[[nodiscard]] bool is_coordinator(const Logs& logs, Node node);
/// "controller 2", "broker 101", "ZooKeeper server 3", or "node 1" for a combined node or an unknown role.
[[nodiscard]] std::string node_name(const Logs& logs, Node node);

/// The root cause of an error, or its message if it has no exception.
[[nodiscard]] std::string error_text(const Logs& logs, const ErrorRun& error);
/// "broker 1, broker 2, 7 more".
[[nodiscard]] std::string node_names(const Logs& logs, const std::set<Node>& nodes);

/// As configured, or else the defaults.
struct Timeouts {
  explicit Timeouts(const Logs& logs);

  /// How long after the end of a fault one of its timeouts can still expire.
  [[nodiscard]] Millis longest() const {
    return std::max({kMinute, 2 * replica_lag, 2 * broker_session, 2 * zookeeper_session});
  }

  Millis fetch;
  Millis heartbeat;
  Millis broker_session;
  Millis replica_lag;
  Millis replica_fetch;
  Millis zookeeper_session;
  Millis tick;
  Millis sync;  // syncLimit ticks
};

}  // namespace kraftsim::incident
