// The descriptions of an injected fault and of its end, with the roles that its nodes held.
// sim/model/spec/fault_words.hpp describes a fault without those roles.
#pragma once

#include <string>

#include "sim/observe/measure/fault_seen.hpp"

namespace kraftsim::measure {

/// "controller 2, the active controller, is killed; it starts again after 30 s".
/// A supervisor restarts a killed process even if the fault has no `restart_after`.
[[nodiscard]] std::string words(const FaultSeen& fault, cluster::Naming naming, bool supervised = false);
/// "controller 2 starts again"; empty where there is nothing to say.
[[nodiscard]] std::string words_of_end(const FaultSeen& fault, cluster::Naming naming);

}  // namespace kraftsim::measure
