// Entries of the event narrative about partitions that have no working leader or that clients cannot use.
// They group the waits that AvailabilityTracker and DataFlow measured, and add no figure of their own.
#pragma once

#include <string>
#include <vector>

#include "sim/measure/narrative/narrative.hpp"
#include "sim/measure/narrative/waves.hpp"

namespace kraftsim::measure {

/// Both look for causes among the ISR changes and leader elections, which must have been added.
void add_partition_outages(Narrative& narrative);
void add_client_outages(Narrative& narrative);

/// "for up to 9 s"; "half of them for up to 9 s, some until the end (at least 50 s)".
[[nodiscard]] std::string durations_text(const Chronicle& seen, const Wave& wave);

}  // namespace kraftsim::measure
