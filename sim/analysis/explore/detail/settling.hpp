// Decides when a branch has shown all that its faults cause, so that it can end.
// The checks at the end of a run, such as liveness, follow in any case.
#pragma once

#include <vector>

#include "sim/analysis/explore/detail/stepping.hpp"

namespace kraftsim::explore {

/// The time of the workload's last operation. A load without an end does not count.
[[nodiscard]] Duration last_planned_operation(const cluster::ClusterSpec& spec);

struct Settled {
  Duration at{};
  std::vector<scenario::Pending> pending{};  // only if `at` is the limit
};

/// Advances the run until it has settled, at least to `earliest` and at most to `limit`. Its duration must be longer.
/// It does not wait for a node that is down or has left the voters, which a scenario may intend.
[[nodiscard]] Settled run_until_settled(scenario::Run& run, Duration earliest, Duration limit, Stepper& stepper);

}  // namespace kraftsim::explore
