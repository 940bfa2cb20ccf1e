// Tuning: what `kraftsim tune` found, for people and for programs. It must not know how that was found: this is
// sim/analysis/experiment/tune.hpp's.
#pragma once

#include <string>

#include "sim/analysis/experiment/tune.hpp"
#include "sim/report/data/result.hpp"

namespace kraftsim::report {

[[nodiscard]] Layout tuning_layout();
[[nodiscard]] Result tuning_result(const scenario::Scenario& scenario, const scenario::Tuned& tuned,
                                   const scenario::TuneOptions& how, const std::string& command);

}  // namespace kraftsim::report
