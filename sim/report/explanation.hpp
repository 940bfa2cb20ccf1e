// An explanation as text, for people, and as JSON: the answer first, then how it came about, then the other runs that
// show it.
#pragma once

#include <string>

#include "sim/analysis/explain/explain.hpp"
#include "sim/analysis/explain/in_common.hpp"
#include "sim/support/build.hpp"
#include "sim/report/data/result.hpp"
#include "sim/report/text/text.hpp"
#include "sim/support/request.hpp"

namespace kraftsim::report {

/// `command`: runs what is explained, "kraftsim run demo --seed 7".
[[nodiscard]] std::string explanation_text(const scenario::Scenario& scenario,
                                           const scenario::Explanation& explanation, const std::string& command,
                                           const TextOptions& options);
[[nodiscard]] Layout explanation_layout();
/// `request` has the seed and the metadata mode of the run.
[[nodiscard]] Result explanation_result(const scenario::Scenario& scenario, const scenario::Explanation& explanation,
                                        const scenario::Request& request);
/// A self-contained HTML page with a plot of the probability over time. `command` gives this explanation.
[[nodiscard]] std::string explanation_page(const Build& build, const scenario::Scenario& scenario,
                                           const scenario::Explanation& explanation, const std::string& command);

/// Analyses the worst 1 % of at least one run. Without a metric, it takes the kind of outage that lasted longest.
[[nodiscard]] scenario::InCommon explain_sweep(const std::vector<const scenario::RunResult*>& runs,
                                               const measure::Metric* metric);
/// What the worst runs of a sweep have in common. `command`: explains the seed that follows it.
[[nodiscard]] std::string in_common_text(const scenario::InCommon& found, const std::string& command,
                                         const TextOptions& options);
[[nodiscard]] Layout in_common_layout();
/// `request` has the seeds and the metadata mode.
[[nodiscard]] Result in_common_result(const scenario::Scenario& scenario, const scenario::InCommon& found,
                                      const scenario::Request& request);

}  // namespace kraftsim::report
