// ReasonLog: every timeout, rejection and exit that the models reported, and which of them account for a given wait.
// It treats keys and error codes as opaque identifiers.
#pragma once

#include <functional>
#include <map>
#include <vector>

#include "sim/model/host/reason.hpp"

namespace kraftsim::measure {

using cluster::Reason;
using kraft::Duration;
using kraft::NodeId;
using kraft::Time;

/// A broker's request timed out in its queue. The cause is reported separately: no controller was known.
[[nodiscard]] inline bool expired_unsent(const Reason& reason) {
  return reason.kind == Reason::Kind::kTimeout && !reason.peer;
}

/// Appends those whose cause is not listed yet.
void add_distinct(std::vector<Reason>& reasons, const std::vector<Reason>& more);

class ReasonLog {
 public:
  struct Occurrence {
    Time at{};
    NodeId node;
    const Reason* reason = nullptr;  // valid until the log changes
  };
  using Filter = std::function<bool(NodeId node, const Reason& reason)>;

  void add(NodeId node, const Reason& reason, Time at) { times_[node][reason].push_back(at); }

  /// In order of time; both ends are inclusive.
  [[nodiscard]] std::vector<Occurrence> between(Time from, Time to, const Filter& filter) const;
  /// The distinct reasons in an interval, in order of their first occurrence.
  [[nodiscard]] std::vector<Reason> distinct(Time from, Time to, const Filter& filter) const;
  /// The reasons that each account for at least a fifth of the interval, largest first. A timeout accounts for the time
  /// that it ran; any other reason for the time until a different one follows.
  [[nodiscard]] std::vector<Reason> behind(Time from, Time to, const Filter& filter) const;

  /// The last occurrence of each reason that has recurred since `from`, and is due to recur after `end`.
  [[nodiscard]] std::vector<Occurrence> recurring(Time from, Time end) const;

 private:
  std::map<NodeId, std::map<Reason, std::vector<Time>>> times_;  // retries repeat the same few reasons
};

}  // namespace kraftsim::measure
