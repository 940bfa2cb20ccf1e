// Causes: why a run had its outcome, in terms of placement and configuration.
// They come from typed data: the case's exposure, the availability measure and the narrative's reasons.
#pragma once

#include <vector>

#include "sim/analysis/assess/outcome.hpp"

namespace kraftsim::assess {

/// The main cause first. `outcome` must be complete except for its causes.
[[nodiscard]] std::vector<Cause> find_causes(const Evidence& evidence, const Outcome& outcome);

}  // namespace kraftsim::assess
