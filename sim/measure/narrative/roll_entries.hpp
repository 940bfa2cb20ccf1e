// Entries of the event narrative about rolling restarts and about faults that wait for a condition.
// The restart of each node is reported among the faults.
#pragma once

#include "sim/measure/narrative/narrative.hpp"

namespace kraftsim::measure {

/// Add these before the faults, so that at equal times a fault follows the check that released it.
void add_conditions(Narrative& narrative);
void add_roll_progress(Narrative& narrative);
/// Add these after the faults and process exits, which can be their causes.
void add_roll_outcomes(Narrative& narrative);

}  // namespace kraftsim::measure
