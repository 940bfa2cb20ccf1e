// Which metrics a comparison shows unless others are requested, and what reports call them.
// The command line and Python both choose them here.
#pragma once

#include <string>
#include <vector>

#include "sim/experiment/summary.hpp"

namespace kraftsim::report {

/// In order of importance: client-visible impact that some side has, and the latencies if there are metadata writes.
[[nodiscard]] std::vector<const measure::Metric*> default_metrics(const std::vector<Summary>& sides);
/// The metrics that add up to this one, in order; empty for most.
[[nodiscard]] std::vector<const measure::Metric*> stages_of(const measure::Metric& metric);
/// "controller unavailability"; for most metrics, the name.
[[nodiscard]] std::string words(const measure::Metric& metric);

}  // namespace kraftsim::report
