// How long the steps of a planned migration (sim/ops/migration/migration_plan.hpp) took in simulated runs of it, with
// "coordination": "migration". It must not know what a step is for, only where in a run it begins and ends.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "sim/ops/migration/migration_plan.hpp"
#include "sim/run/run.hpp"

namespace kraftsim::report {

/// From so many runs on, a step's range holds 90 % of further ones. Of fewer it is from the shortest to the longest.
inline constexpr std::uint64_t kRunsForRange = 19;

/// Of one run, by the step's id. A step that had not ended when the run did is not in it.
[[nodiscard]] std::map<std::string, kraft::Duration> migration_lengths(const scenario::Scenario& scenario,
                                                                       const scenario::RunResult& run);

/// Gives each step its range, from the runs that completed it, and says how long producers could not write meanwhile. A
/// step that some run did not complete stays without both.
void add_lengths(tools::PlannedMigration& plan, const scenario::Scenario& scenario,
                 const std::vector<scenario::RunResult>& runs);

/// What the lengths can be held against: a real cluster (scenario::migration_trials), and what simulations of it give
/// now; by the number of partitions.
[[nodiscard]] std::vector<tools::PlanTrials> migration_trials();

}  // namespace kraftsim::report
