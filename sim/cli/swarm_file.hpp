// The options of `swarm FILE`, which generates faults for a given scenario.
// They are a usage error without FILE.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "sim/cli/command.hpp"
#include "sim/swarm/fault_search.hpp"

namespace kraftsim::cli {

void add_swarm_file_options(Options& options);
[[nodiscard]] bool has_swarm_file(const Arguments& arguments);
/// None without FILE. Throws UsageError or ScenarioError.
[[nodiscard]] std::optional<scenario::FaultSearch> swarm_file(const Arguments& arguments);

// ---- shared with `explore` ----
/// What --faults says; empty without it.
[[nodiscard]] std::vector<std::string> listed_fault_types(const Arguments& arguments);
/// The file, the engine options and --set, for a command that repeats the search: " cluster.json --engine kafka".
[[nodiscard]] std::string given_scenario_arguments(const Arguments& arguments, const std::string& path);

}  // namespace kraftsim::cli
