// Removes the triggers of the known Kafka bugs that end a run from a generated scenario.
// Otherwise each bug that is added to the list would shorten the search for unknown ones.
#pragma once

#include <cstdint>

#include "sim/analysis/swarm/detail/draw_operations.hpp"

namespace kraftsim::scenario {

/// The requests that the engine generates follow the same rule (KnownTriggers.java).
[[nodiscard]] bool avoids_known_triggers(std::uint64_t seed);

void avoid_known_triggers(const GeneratedScenario& scenario);
/// For an upgrade on the engine kafka, in which every node restarts and loads many records at once.
void avoid_triggers_of_restarts(Document& document);

}  // namespace kraftsim::scenario
