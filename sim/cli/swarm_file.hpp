// The options of `swarm FILE`, which generates faults for a given scenario.
// They are a usage error without FILE.
#pragma once

#include <optional>

#include "sim/analysis/swarm/fault_search.hpp"
#include "sim/cli/command.hpp"

namespace kraftsim::cli {

void add_swarm_file_options(Options& options);
[[nodiscard]] bool has_swarm_file(const Arguments& arguments);
/// None without FILE. Throws UsageError or ScenarioError.
[[nodiscard]] std::optional<scenario::FaultSearch> swarm_file(const Arguments& arguments);

}  // namespace kraftsim::cli
