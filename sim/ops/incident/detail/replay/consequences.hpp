// What followed each fault: elections, fencings and ISR changes.
// One function measures both the logs and the runs, so that a difference cannot come from two definitions.
#pragma once

#include <cstdint>
#include <map>
#include <vector>

#include "sim/ops/incident/incident.hpp"

namespace kraftsim::incident {

/// The nanoseconds from a fault, by its index, to the first consequence of each kind.
using Consequences = std::map<std::pair<std::size_t, Quantity>, std::int64_t>;

/// Both ignore events after `horizon`, which counts from the first fault.
[[nodiscard]] Consequences logged_consequences(const Incident& incident, kraft::Duration horizon);
[[nodiscard]] Consequences simulated_consequences(const measure::Measures& run, kraft::Duration horizon);

/// Whether the logs that would report this consequence cover the fault, so that the absence of a line is evidence.
[[nodiscard]] bool would_be_logged(const Incident& incident, const InferredFault& fault, Quantity quantity);

/// Whether the simulated fault hit the active controller exactly if the real one did, where that matters. After an
/// earlier fault, another node than in the incident may have been elected.
[[nodiscard]] bool has_same_role(const Incident& incident, const InferredFault& fault, const measure::Struck& struck);

}  // namespace kraftsim::incident
