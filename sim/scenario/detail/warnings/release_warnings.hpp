// Warnings about features and configuration keys that the scenario's Kafka release lacks. They are simulated anyway.
// They never reject a scenario, so that existing files keep running.
#pragma once

#include <string>
#include <string_view>

#include "sim/scenario/detail/warnings/key_effects.hpp"
#include "sim/scenario/object_view.hpp"
#include "sim/scenario/scenario.hpp"

namespace kraftsim::scenario {

void warn_of_release(const ObjectView& root, const Scenario& scenario, Problems& problems);
/// The warning for a key that is newer than the release; empty if the release has it.
[[nodiscard]] std::string key_missing_in_release(const ObjectView& root, const Configured& configured,
                                                 std::string_view key);

}  // namespace kraftsim::scenario
