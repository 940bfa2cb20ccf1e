// The options of `swarm FILE`, which generates faults for a given scenario.
// They are a usage error without FILE.
#pragma once

#include <optional>
#include <string>

#include "sim/cli/command.hpp"
#include "sim/swarm/fault_search.hpp"

namespace kraftsim::cli {

void add_swarm_file_options(Options& options);
[[nodiscard]] bool has_swarm_file(const Arguments& arguments);
/// None without FILE. Throws UsageError or ScenarioError.
[[nodiscard]] std::optional<scenario::FaultSearch> swarm_file(const Arguments& arguments);
/// FILE and the options that decide the scenario of a seed, with a leading space.
[[nodiscard]] std::string swarm_file_arguments(const Arguments& arguments, const scenario::FaultSearch& search);

}  // namespace kraftsim::cli
