// The description of one round of an election, which all reports share.
// It names the candidate, the event that it had waited for, and the decision of each voter.
#pragma once

#include <string>

#include "sim/observe/measure/measures.hpp"

namespace kraftsim::measure {

/// "controller 1 wins the vote in epoch 2 (after pre-vote majority): granted by controller 3; no response from ..."
[[nodiscard]] std::string round_text(const ElectionRound& round, cluster::Naming naming);

}  // namespace kraftsim::measure
