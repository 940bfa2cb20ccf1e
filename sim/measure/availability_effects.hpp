// The clauses that the availability of every partition adds to the impact table.
// Both functions return nothing for a run that did not compute it.
#pragma once

#include <string>
#include <vector>

#include "sim/measure/measures.hpp"

namespace kraftsim::measure {

/// "up to 20 of 60 partitions could not acknowledge acks=all writes (longest outage 9.7 s: no leader)"
[[nodiscard]] std::vector<std::string> acks_all_effects(const Measures& measures);
/// One clause for each cause of data loss.
[[nodiscard]] std::vector<std::string> partition_loss_effects(const Measures& measures);

}  // namespace kraftsim::measure
