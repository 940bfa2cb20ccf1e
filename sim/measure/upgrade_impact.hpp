// The clauses of the impact table's row for upgrades: administrative changes that failed, and nodes whose release or
// voter list did not fit. Like the rest of the table, they are derived from the measures alone.
#pragma once

#include <string>
#include <vector>

#include "sim/measure/measures.hpp"

namespace kraftsim::measure {

[[nodiscard]] std::vector<std::string> upgrade_effects(const Measures& measures);

}  // namespace kraftsim::measure
