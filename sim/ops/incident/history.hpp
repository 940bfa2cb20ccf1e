// The leaders and the broker memberships that the logs establish.
// The claims of a deposed leader are left out. It must not know about faults.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "sim/ops/incident/log_query.hpp"

namespace kraftsim::incident {

struct Term {
  Node leader;
  std::int32_t epoch = 0;
  std::optional<Millis> elected{};  // none: before the logs begin
  Citation source{};
  const Event* active = nullptr;  // it began to serve
};

/// In order of epoch.
struct Terms : std::vector<Term> {
  /// Null before the first.
  [[nodiscard]] const Term* at_time(Millis time) const;
  /// Whether another node was the leader by then.
  [[nodiscard]] bool is_other(Node node, Millis time) const;
};

/// A period in which a broker was fenced, or had no registration in ZooKeeper.
struct Absence {
  enum class Reason : std::uint8_t { kUnknown, kExpired, kShutdown };
  Node broker;
  Reason reason{};
  const Event* left = nullptr;      // null: before the logs begin, or the broker is new
  const Event* returned = nullptr;  // null: not within the logs
};

struct History {
  explicit History(const Logs& logs);

  Terms quorum;
  Terms zookeeper_controllers;
  Terms ensemble;
  std::vector<Absence> absences;               // in order of their first event
  std::vector<const Event*> expired_sessions;  // according to a ZooKeeper leader that was not deposed
  std::map<std::int64_t, Node> session_owners;
  std::vector<const Event*> disbelieved;  // fencings and expiries that did not take effect
  std::optional<std::string> conflict;    // two cluster ids, or two leaders of one epoch

  /// The terms of the quorum or the ensemble that `node` belongs to.
  [[nodiscard]] const Terms& quorum_of(Node node) const { return node.is_zookeeper ? ensemble : quorum; }
  /// Whether the node led its quorum at `from`, and another did at `to`.
  [[nodiscard]] bool was_replaced(Node node, Millis from, Millis to) const;
  /// The active controller in either metadata mode, or an unknown node.
  [[nodiscard]] Node controller_at(Millis time) const;
};

/// The new leader's line counts only if the active controller's log cannot report the election.
[[nodiscard]] bool is_unclean_election(const Logs& logs, const History& history, const Event& event);

}  // namespace kraftsim::incident
