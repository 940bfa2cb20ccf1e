// Reads the "when" object of a fault, and checks the rules that join its keys.
// The keys themselves are declared here too, for the field table.
#pragma once

#include <vector>

#include "sim/model/faults/fault.hpp"
#include "sim/observe/measure/jmx.hpp"
#include "sim/scenario/detail/fault_builder.hpp"

namespace kraftsim::scenario {

/// Whether some node reports the metric in that mode.
[[nodiscard]] bool is_reported(const measure::JmxMetric& metric, cluster::Coordination mode);

/// The object type of "when".
[[nodiscard]] ObjectType when_object();
/// The short names of the JMX metrics, in their order.
[[nodiscard]] std::vector<std::string_view> jmx_names();

/// `when` has "metric" or "state". `nodes` are its targets, which have been checked.
[[nodiscard]] cluster::Condition build_condition(const ObjectView& when, std::vector<cluster::Target> nodes,
                                                 const FaultSurroundings& surroundings, Problems& problems);
/// `when` has "migration", which takes no other key.
void check_migration_event(const ObjectView& when, Problems& problems);

}  // namespace kraftsim::scenario
