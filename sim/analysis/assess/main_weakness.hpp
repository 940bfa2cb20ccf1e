// The weakness that an assessment would name first, for commands that cannot afford a whole one.
// It covers the loss of a node or rack, and not the rolling restart.
#pragma once

#include <functional>
#include <string>

#include "sim/analysis/assess/subject.hpp"

namespace kraftsim::assess {

/// Simulates the cluster without a failure, and with the few losses of a node or rack that expose it most.
/// Empty if it tolerates them, or if `keep_going` returned false.
[[nodiscard]] std::string main_weakness(const Subject& subject, int jobs, const std::function<bool()>& keep_going);

}  // namespace kraftsim::assess
