// Validation of a scenario that selects a Kafka engine: whatever the engine cannot honour is an error at the value that
// asks for it. The limits themselves are in engine_support.hpp.
#pragma once

#include <vector>

#include "sim/scenario/object_view.hpp"
#include "sim/scenario/scenario.hpp"

namespace kraftsim::scenario {

/// The "engine" values of the scenario and of its nodes that select a Kafka engine.
[[nodiscard]] std::vector<ObjectView::Item> engine_keys(const ObjectView& root);

/// Checks everything except faults. `lists_kraft`: KRaft is among the file's modes, even if `scenario` leaves it out.
void check_engines(const ObjectView& root, const Scenario& scenario, bool lists_kraft, Problems& problems);

/// Warns that the runs in ZooKeeper mode do not use the selected engine.
void warn_of_engines(const ObjectView& root, const Scenario& scenario, Problems& problems);

}  // namespace kraftsim::scenario
