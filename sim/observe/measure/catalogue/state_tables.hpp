// The tables of the final state.
// tables.cpp lists them with the others.
#pragma once

#include "sim/observe/measure/catalogue/tables.hpp"

namespace kraftsim::measure {

[[nodiscard]] TableCard degraded_table();
[[nodiscard]] TableCard final_nodes_table();
[[nodiscard]] TableCard final_features_table();
[[nodiscard]] TableCard final_partitions_table();

/// "1,2,3", as Kafka's tools list brokers.
[[nodiscard]] std::string id_list(const std::vector<NodeId>& nodes, cluster::Naming naming);

}  // namespace kraftsim::measure
