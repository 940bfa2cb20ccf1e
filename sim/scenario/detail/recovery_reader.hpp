// The keys of the recovery model: their entries in the field table, and the RecoverySpec that results from the
// scenario, its profile and the defaults.
#pragma once

#include <vector>

#include "sim/scenario/fields.hpp"
#include "sim/scenario/problems.hpp"
#include "sim/scenario/scenario.hpp"
#include "sim/scenario/values.hpp"

namespace kraftsim::scenario {

/// The `recovery` objects of a scenario and of a profile.
[[nodiscard]] std::vector<ObjectType> recovery_objects();

/// Sets ClusterSpec::recovery if the scenario uses any of the keys. The topics of a checkpoint must have been added.
void read_recovery(const Value& root, const Value* profile, Scenario& scenario, Problems& problems);

}  // namespace kraftsim::scenario
