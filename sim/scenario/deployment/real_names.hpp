// Reads and checks the names that a scenario takes from a real cluster: node ids and topic names.
// Ids only label nodes; the simulation numbers them by position.
#pragma once

#include <set>
#include <string>

#include "sim/model/spec/spec.hpp"
#include "sim/scenario/object_view.hpp"

namespace kraftsim::scenario {

/// False if Kafka would refuse the name, because it is invalid or collides with one in `known`.
[[nodiscard]] bool add_topic_name(std::string name, std::set<std::string>& known);

/// Each list that the scenario states is completed or shortened to the number of nodes of its role.
[[nodiscard]] cluster::NodeIds read_node_ids(const ObjectView& cluster);

/// Reports repeated ids and host names, and topic names that are invalid, repeated, or not as many as the topics.
void check_real_names(const ObjectView& cluster, Problems& problems);

}  // namespace kraftsim::scenario
