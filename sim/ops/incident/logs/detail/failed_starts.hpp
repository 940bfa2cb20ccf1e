// Finds the failed starts that name no node and that a successful start has superseded.
// A server can fail before it logs its id, which cannot be inferred if several nodes write to one directory.
#pragma once

#include <vector>

#include "sim/ops/incident/logs/stream.hpp"

namespace kraftsim::incident {

/// Removes the events of those that end before `last_success`, and marks their errors as those of an exit.
/// Returns the fatal line of each.
[[nodiscard]] std::vector<Citation> remove_superseded_starts(Stream& stream, Millis last_success);

}  // namespace kraftsim::incident
