// The critical path of a wait: the delays that it had to outlast, one after the other.
// A timeout that merely expired during the wait is not on it, so a setting on the path changes the wait's duration.
#pragma once

#include <span>
#include <vector>

#include "sim/observe/measure/reason_log.hpp"
#include "sim/observe/measure/waves.hpp"

namespace kraftsim::measure {

/// An interval in which something could hold up a wait. It is a timer if its reason has a timeout, and otherwise an
/// obstacle, such as a paused process.
struct Delay {
  Reason reason;
  Time from{};
  Time to{};
  /// It only prolongs the delays that end within it, as a request timeout does that is followed by a retry.
  bool is_dependent = false;

  [[nodiscard]] bool is_timer() const { return reason.timeout.has_value(); }
};

/// The reasons on the path that each account for at least a fifth of the wait, the largest first. Those of a wait that
/// has not ended are the obstacles that persist.
[[nodiscard]] std::vector<Reason> critical_path(std::span<const Delay> delays, const PartitionWait& wait);

}  // namespace kraftsim::measure
