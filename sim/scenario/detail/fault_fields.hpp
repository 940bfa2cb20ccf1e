// The field table's part on faults: an object per act, made of what the act declares (fault.hpp), and the
// one that holds an act with its times.
#pragma once

#include <vector>

#include "sim/scenario/fields.hpp"

namespace kraftsim::scenario {

[[nodiscard]] std::vector<ObjectType> fault_objects();
/// An entry of "failure_rates", and the faults that it can have. Their targets are optional.
[[nodiscard]] std::vector<ObjectType> failure_rate_objects();
/// Begins the type names of those faults.
inline constexpr std::string_view kRatedPrefix = "rated_";

}  // namespace kraftsim::scenario
