// The clauses of the impact table's row for restarts: crash loops, probe kills and a manager that gave up.
// Like the rest of the table, they are derived from the measures alone.
#pragma once

#include <string>
#include <vector>

#include "sim/measure/measures.hpp"

namespace kraftsim::measure {

[[nodiscard]] std::vector<std::string> supervision_effects(const Measures& measures);

}  // namespace kraftsim::measure
