// The results of `sweep` and `compare`. A comparison has all keys of a sweep, and its findings.
// sim/report/search/sweep_report.hpp makes the summaries that they show.
#pragma once

#include <string>
#include <vector>

#include "sim/analysis/experiment/comparison.hpp"
#include "sim/report/data/result.hpp"
#include "sim/report/sweep_facts.hpp"

namespace kraftsim::report {

[[nodiscard]] Layout sweep_layout();
[[nodiscard]] Layout comparison_layout();

/// The names of the configurations of a comparison, in order.
struct ConfigurationNames {
  std::vector<std::string> names;
};
/// What a comparison adds to a sweep. The scope needs it, its summaries and ConfigurationNames.
[[nodiscard]] Fields comparison_fields();

/// There is at least one summary. `comparison` is null for a sweep.
[[nodiscard]] Result sweep_result(const SweepFacts& facts, const std::vector<Summary>& sides,
                                  const Comparison* comparison = nullptr);

/// A mean with the precision that files have. It is an integer where it is whole.
[[nodiscard]] Field mean_field(Field mean);

}  // namespace kraftsim::report
