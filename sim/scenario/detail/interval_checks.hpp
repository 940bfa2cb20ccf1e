// Refuses an interval that would repeat too often for a run to finish. The limit depends on how long the repetition
// lasts, so a short burst may have a very short interval.
#pragma once

#include "sim/scenario/object_view.hpp"
#include "sim/scenario/problems.hpp"

namespace kraftsim::scenario {

/// Checks every key that schedules events by the clock alone. Configuration keys have a resolution of 1 ms, and a
/// timer that waits for a response cannot repeat faster than the network.
void check_intervals(const ObjectView& root, const ObjectView& profile, Problems& problems);

}  // namespace kraftsim::scenario
