// The statements that a reader needs to interpret the metrics of a comparison.
// The text, JSON and HTML reports and Python all show these sentences.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "sim/analysis/experiment/comparison.hpp"

namespace kraftsim::report {

/// Why metrics were not compared, what one commit is in each mode, and how many of the timed operations failed.
[[nodiscard]] std::vector<std::string> comparison_notes(const std::vector<Summary>& sides,
                                                        const Comparison& comparison);
/// Why the baseline and the variant have no pair of values for this metric; none if they have one.
[[nodiscard]] std::optional<std::string> why_unpaired(const Summary& baseline, const Summary& variant,
                                                      const measure::Metric& metric);

}  // namespace kraftsim::report
