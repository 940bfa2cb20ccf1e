// The repairs of an explanation as text and as JSON.
// The HTML page shows the text.
#pragma once

#include <string>

#include "sim/analysis/explain/explain.hpp"
#include "sim/report/data/fields.hpp"

namespace kraftsim::report {

/// Empty unless the run ends degraded. `command` runs the scenario.
[[nodiscard]] std::string repairs_text(const scenario::Explanation& explanation, const std::string& command);
/// The scope needs an Explanation and its Measures.
[[nodiscard]] Field repairs_field();

}  // namespace kraftsim::report
