// The trade-offs between variants that the metrics of a comparison do not show, as sentences.
// The text, JSON and HTML reports all contain them.
#pragma once

#include <string>
#include <vector>

#include "sim/analysis/experiment/summary.hpp"

namespace kraftsim::report {

/// What speaks for or against designs and is no matter of what clients felt in these runs: how many voters they can do
/// without, how patient they are, and whom they replaced although it lived. Sentences; `names` has each side's.
[[nodiscard]] std::vector<std::string> to_be_weighed(const std::vector<Summary>& sides,
                                                     const std::vector<std::string>& names);
/// The first of them, as sentences call it.
[[nodiscard]] std::string baseline_of(const std::vector<std::string>& names);

}  // namespace kraftsim::report
