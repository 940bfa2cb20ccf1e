// The options of faults as candidate causes, such as the gate of a rolling restart or `machine` of a crash.
// They are found through each fault's own declaration of its keys, so a new option needs no entry here.
#pragma once

#include <vector>

#include "sim/explain/explain.hpp"

namespace kraftsim::scenario {

/// One candidate for each choice or flag that differs from its default, in the faults recorded as causes of the effect.
[[nodiscard]] std::vector<Tried> fault_options_to_try(const Explanation& explanation);

/// The faults with the candidate's option at its default; unchanged if it is another kind of candidate.
[[nodiscard]] std::vector<Settled> with_option(std::vector<Settled> faults, const Tried& candidate);

}  // namespace kraftsim::scenario
