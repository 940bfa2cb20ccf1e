// Checks the partitions that "partition_leader:" targets name. A misspelt one would silently disable its fault.
// Only initial topics can be named.
#pragma once

#include "sim/scenario/problems.hpp"
#include "sim/scenario/scenario.hpp"
#include "sim/support/json_text.hpp"

namespace kraftsim::scenario {

/// Each must belong to an initial topic, so `scenario` has to include those of its checkpoint.
void check_partition_targets(const Value& root, const Scenario& scenario, Problems& problems);

}  // namespace kraftsim::scenario
