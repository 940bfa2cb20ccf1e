// The stable names of the obstacles of a rolling restart.
// Saved results and JSON output use them.
#pragma once

#include <string>

#include "sim/model/faults/roll_record.hpp"

namespace kraftsim::cluster {

/// "under_replicated"; empty for a value that is not an enumerator.
[[nodiscard]] std::string line(Obstacle::Kind kind);

}  // namespace kraftsim::cluster
