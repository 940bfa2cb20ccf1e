// The repairs of an explanation on its page and in its JSON.
// The safest repair comes first.
#pragma once

#include <string>

#include "sim/analysis/explain/explain.hpp"
#include "sim/report/data/fields.hpp"
#include "sim/report/document/page.hpp"

namespace kraftsim::report {

/// Adds nothing unless the run ends degraded. `command` runs the scenario.
void add_repairs(const scenario::Explanation& explanation, const std::string& command, doc::Page& page);
/// The scope needs an Explanation and its Measures.
[[nodiscard]] Field repairs_field();
/// Each repair and its outcome, after a line break.
[[nodiscard]] std::string repair_lines(const scenario::Repairs& repairs);

}  // namespace kraftsim::report
