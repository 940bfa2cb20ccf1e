// The `reassign` and `preferred_election` workloads: their fields, and reading them into the clusters of a scenario.
// They name topics, so they are read after the checkpoint.
#pragma once

#include <vector>

#include "sim/scenario/fields.hpp"
#include "sim/scenario/object_view.hpp"
#include "sim/scenario/problems.hpp"
#include "sim/scenario/scenario.hpp"

namespace kraftsim::scenario {

[[nodiscard]] std::vector<ObjectType> partition_change_objects();
/// `knows_topics`: the clusters have the topics of their checkpoint, so topic names can be checked.
void read_partition_changes(const ObjectView& root, bool knows_topics, Scenario& scenario, Problems& problems);

}  // namespace kraftsim::scenario
