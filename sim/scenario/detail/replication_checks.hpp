// Refuses the parts of a scenario that Kafka's replication code cannot run under simulation,
// and requests from Kafka's schemas where no engine can generate them.
#pragma once

#include "sim/scenario/object_view.hpp"
#include "sim/scenario/scenario.hpp"

namespace kraftsim::scenario {

/// `spec` has `kafka_replication`.
void check_kafka_replication(const ObjectView& root, const cluster::ClusterSpec& spec, Problems& problems);

void check_schema_requests(const ObjectView& root, const Scenario& scenario, Problems& problems);

}  // namespace kraftsim::scenario
