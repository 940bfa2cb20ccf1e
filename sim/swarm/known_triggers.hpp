// Removes the triggers of the known Kafka bugs that end a run from a generated scenario.
// Otherwise each bug that is added to the list would shorten the search for unknown ones.
#pragma once

#include "sim/swarm/draw_operations.hpp"

namespace kraftsim::scenario {

void avoid_known_triggers(const GeneratedScenario& scenario);

}  // namespace kraftsim::scenario
