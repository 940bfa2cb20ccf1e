// Which metrics a report of many runs shows unless others are requested.
// The command line and Python both choose them here.
#pragma once

#include <vector>

#include "sim/analysis/experiment/summary.hpp"
#include "sim/observe/measure/catalogue/queries.hpp"

namespace kraftsim::report {

/// Each outage, loss and recovery that some run has or cannot rule out, in this order, and then the latencies
/// if there are metadata writes. An outage is represented by its total, if that is a duration too.
[[nodiscard]] measure::Metrics default_metrics(const std::vector<Summary>& sides);
/// The metrics whose value is not the same for some seed that both sides have.
[[nodiscard]] measure::Metrics differing_metrics(const Summary& a, const Summary& b);
/// The metric to plot unless one is named: the first that differs between runs, among the default ones if possible.
[[nodiscard]] const measure::Metric& varying_metric(const std::vector<Summary>& sides);
/// The outage metric with the largest value in any of these runs.
[[nodiscard]] const measure::Metric& longest_outage(std::span<const RunValues> runs);

}  // namespace kraftsim::report
