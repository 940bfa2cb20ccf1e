// The runs of one seed of `swarm FILE`: its generated scenario, and then each episode with longer faults while
// length_rule.hpp asks for them. An episode is lengthened by itself, so that the run is the same until its fault ends.
#pragma once

#include <cstdint>
#include <vector>

#include "sim/analysis/swarm/fault_search.hpp"
#include "sim/analysis/swarm/user_property.hpp"

namespace kraftsim::scenario {

/// A run, and the scenario that replays it.
struct SeedRun {
  Document document;
  RunResult run;
};

/// Returns at least one run. All have passed, except possibly the last. `property` may be null. Throws ScenarioError or
/// EngineError.
[[nodiscard]] std::vector<SeedRun> run_seed_of_file(const FaultSearch& search, std::uint64_t seed,
                                                    const UserProperty* property, const RunOptions& options);

}  // namespace kraftsim::scenario
