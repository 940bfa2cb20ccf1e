// The description of a fault in a run with a supervisor.
// There, a killed process is restarted even if the fault has no `restart_after`.
#pragma once

#include <string>

#include "sim/measure/fault_seen.hpp"

namespace kraftsim::measure {

/// As `words`, but it does not claim that a killed process stays down.
[[nodiscard]] std::string words_under_supervision(const FaultSeen& fault, cluster::Coordination coordination);

}  // namespace kraftsim::measure
