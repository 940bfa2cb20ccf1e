// The conclusion of a search as every report states it: as sentences.
// sim/run/pass_rule.hpp reaches it.
#pragma once

#include <string>

#include "sim/run/pass_rule.hpp"
#include "sim/support/document.hpp"

namespace kraftsim::report {

/// Why a search is inconclusive, or which runs it tolerated. The report itself lists the reasons of single runs.
[[nodiscard]] std::string conclusion_text(const scenario::Conclusion& conclusion);

}  // namespace kraftsim::report
