// Runs the positions of a plan on several threads.
// Only a bounded batch of placements exists at a time, so memory does not depend on their number.
#pragma once

#include <memory>
#include <vector>

#include "sim/analysis/explore/detail/tally.hpp"
#include "sim/analysis/explore/exploration.hpp"

namespace kraftsim::explore {

/// See Exploration::run_missing.
SearchOutcome search(const std::vector<std::unique_ptr<const Variant>>& variants, const Plan& plan, Parts& parts,
                     scenario::Positions wanted, const SearchOptions& options);

}  // namespace kraftsim::explore
