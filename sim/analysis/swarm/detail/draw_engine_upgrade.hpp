// Adds an upgrade to a generated scenario for the Kafka engine: restarts with the new release among the scenario's
// other faults, attempts to finalize the new metadata.version, and rollbacks.
#pragma once

#include <string>

#include "sim/analysis/swarm/detail/draw_operations.hpp"
#include "sim/analysis/swarm/dice.hpp"

namespace kraftsim::scenario {

/// The scenario has a broker, and its nodes start with `from`. Both releases are full names, such as "4.1.1".
void draw_engine_upgrade(Dice dice, const GeneratedScenario& scenario, const std::string& from, const std::string& to);

}  // namespace kraftsim::scenario
