// Simulates each explanation of a fault, and compares its elections, fencings and ISR changes with the logged ones.
// The seeds are fixed and the work is limited by a count of events, so the result does not depend on the machine.
#pragma once

#include "sim/ops/incident/incident.hpp"

namespace kraftsim::incident {

/// Marks the explanations that the logs contradict, and reduces the types of their faults. At least one explanation of
/// each fault remains. Returns whether it tested any; `incident.observed` is then out of date.
[[nodiscard]] bool test_explanations(Incident& incident);

}  // namespace kraftsim::incident
