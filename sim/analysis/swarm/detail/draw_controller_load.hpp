// Adds the workloads, settings and broker faults that exercise the controller to a generated scenario with brokers.
// Fuzzed requests can make partitions unavailable, so a scenario has either those or producers.
#pragma once

#include "sim/analysis/swarm/detail/draw_operations.hpp"

namespace kraftsim::scenario {

/// Requests of every kind, many of them invalid. The scenario must have neither producers nor the recovery model.
void draw_fuzzing(Dice& dice, const GeneratedScenario& scenario);
/// Either those requests, or producers with ordinary administration, and in both cases failures of brokers.
void draw_controller_load(Dice& dice, const GeneratedScenario& scenario);

/// Makes some of the fuzzing use values at the limits of their types, and changes the controllers' election defaults.
void vary_controller_load(Dice dice, Document& document);

}  // namespace kraftsim::scenario
