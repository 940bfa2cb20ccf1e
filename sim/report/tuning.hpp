// Tuning: what `kraftsim tune` found, for people and for programs. It must not know how that was found: this is
// sim/experiment/tune.hpp's.
#pragma once

#include <string>

#include "sim/experiment/tune.hpp"
#include "sim/report/text/text.hpp"

namespace kraftsim::report {

[[nodiscard]] std::string tuning_text(const scenario::Scenario& scenario, const scenario::Tuned& tuned,
                                      const scenario::TuneOptions& how, const TextOptions& options);
[[nodiscard]] std::string tuning_json(const scenario::Scenario& scenario, const scenario::Tuned& tuned,
                                      const scenario::TuneOptions& how);

}  // namespace kraftsim::report
