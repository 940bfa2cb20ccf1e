// The `supervision` objects of a scenario: their entries in the field table, and the settings of each process that
// result from those of the cluster, its role and the node itself.
#pragma once

#include <vector>

#include "sim/model/spec/spec.hpp"
#include "sim/scenario/fields.hpp"
#include "sim/scenario/object_view.hpp"
#include "sim/scenario/problems.hpp"

namespace kraftsim::scenario {

[[nodiscard]] std::vector<ObjectType> supervision_objects();

/// Sets the members of each NodeSpec that concern its service manager. `cluster` is the scenario's object of that name.
void read_supervision(const ObjectView& cluster, cluster::ClusterSpec& spec, Problems& problems);

}  // namespace kraftsim::scenario
