// The sizes and rates that the recovery model assumes, as every report states them.
// All metadata modes of a scenario share them.
#pragma once

#include <string>
#include <vector>

#include "sim/scenario/scenario.hpp"

namespace kraftsim::report {

/// Sentences; none if the recovery model is off.
[[nodiscard]] std::vector<std::string> assumptions(const scenario::Scenario& scenario);
/// The same as one paragraph, without a line break; empty if the model is off.
[[nodiscard]] std::string assumptions_text(const scenario::Scenario& scenario);

}  // namespace kraftsim::report
