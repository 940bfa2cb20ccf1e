// Detects nodes that log in different time zones, and moves their times to the zone of most nodes.
// Smaller differences are in clock_skew.hpp.
#pragma once

#include <vector>

#include "sim/ops/incident/clock_skew.hpp"

namespace kraftsim::incident {

/// Shifts the nodes that it returns by multiples of 15 minutes, and adds a note for each.
std::vector<ClockOffset> align_time_zones(Logs& logs);

}  // namespace kraftsim::incident
