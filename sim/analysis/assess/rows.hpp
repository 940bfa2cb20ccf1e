// Rows: outcomes grouped over seeds, ranked, and checked against the verdict's rules.
// A row breaches the verdict if any of its runs does.
#pragma once

#include <vector>

#include "sim/analysis/assess/outcome.hpp"

namespace kraftsim::assess {

/// The most severe row first, without `Row::command`. The order of `outcomes` breaks ties.
[[nodiscard]] std::vector<Row> build_rows(const std::vector<Outcome>& outcomes, const Thresholds& thresholds);

/// The run without failures does not count.
[[nodiscard]] bool counts_towards_verdict(const Outcome& outcome, const Thresholds& thresholds);

/// Sets the verdict and its reasons from the rows and the weaknesses.
void decide_verdict(ModeAssessment& assessment, const Thresholds& thresholds);

/// The worst value of each figure.
[[nodiscard]] Figures worst_figures(const std::vector<Figures>& all);

}  // namespace kraftsim::assess
