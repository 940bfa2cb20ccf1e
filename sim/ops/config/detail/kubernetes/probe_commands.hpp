// Recognises the commands of exec probes whose meaning is certain.
// A command must match as a whole: one that only contains a known check may do anything else too.
#pragma once

#include <string>
#include <vector>

#include "sim/ops/config/node_runtime.hpp"

namespace kraftsim::tools::operators {

/// The check, and its port if it has one. The probe has the default timing.
[[nodiscard]] DeclaredProbe probe_of_command(const std::vector<std::string>& command);

}  // namespace kraftsim::tools::operators
