// The conclusion of a search as every report states it: as JSON keys and as sentences.
// sim/run/pass_rule.hpp reaches it.
#pragma once

#include <string>

#include "sim/run/pass_rule.hpp"
#include "sim/support/document.hpp"

namespace kraftsim::report {

/// Sets "verdict", "reasons" and "tolerated_runs".
void add_conclusion_keys(const scenario::Conclusion& conclusion, scenario::Document& json);
/// Why a search is inconclusive, or which runs it tolerated. The report itself lists the reasons of single runs.
[[nodiscard]] std::string conclusion_text(const scenario::Conclusion& conclusion);

}  // namespace kraftsim::report
