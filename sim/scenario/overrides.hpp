// Overrides: `--set pointer=value` applied to the tree before it is checked. From then on nothing tells them from
// what the file says, except the messages.
#pragma once

#include <vector>

#include "sim/scenario/problems.hpp"
#include "sim/scenario/reader.hpp"
#include "sim/support/json_text.hpp"

namespace kraftsim::scenario {

/// Overriding "/engine" also discards the engines that the file gives to single controllers, so that every controller
/// runs that engine unless another override says otherwise.
void apply(const std::vector<Override>& overrides, Value& root, Problems& problems);

}  // namespace kraftsim::scenario
