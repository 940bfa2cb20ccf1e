// The election timeline of a run as text: one row per failover, and under it the rounds of its election.
// Times under a row count from the start of that failover.
#pragma once

#include <string>

#include "sim/measure/measures.hpp"

namespace kraftsim::report {

/// Empty if the run had no failover. Unless `complete`, long lists keep only their first and last items.
[[nodiscard]] std::string elections_text(const measure::Measures& measures, bool complete);

}  // namespace kraftsim::report
