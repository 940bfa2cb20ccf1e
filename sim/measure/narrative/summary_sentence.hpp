// The summary of a run in one sentence: first what was lost, then what was unavailable.
// It repeats figures of the measures and the narrative, and computes none.
#pragma once

#include <string>

#include "sim/measure/narrative/chronicle.hpp"

namespace kraftsim::measure {

/// Without its full stop. `measures.story` must be complete. `migration` says how far a migration got, if there is one.
[[nodiscard]] std::string summary_sentence(const Chronicle& seen, const Facts& facts, const Measures& measures,
                                           const std::string& migration);

}  // namespace kraftsim::measure
