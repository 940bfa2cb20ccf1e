// The summary of a run in one short sentence: its most severe effects, losses before outages.
// It repeats figures of the measures and the narrative, and computes none.
#pragma once

#include <string>

#include "sim/measure/narrative/chronicle.hpp"

namespace kraftsim::measure {

/// Without its full stop. `measures.story` must be complete. `migration` says how far a migration got, if there is one.
[[nodiscard]] std::string summary_sentence(const Chronicle& seen, const Measures& measures,
                                           const std::string& migration);

}  // namespace kraftsim::measure
