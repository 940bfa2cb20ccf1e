// The sizes and rates that the recovery model assumes, as every report states them.
// All metadata modes of a scenario share them.
#pragma once

#include "sim/scenario/scenario.hpp"

namespace kraftsim::scenario {

[[nodiscard]] AssumedValues assumptions_of(const Scenario& scenario);

}  // namespace kraftsim::scenario
