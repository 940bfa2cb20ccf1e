// The results of `explain` and `explain sweep`: the symptom and its causes first, then what would have prevented it,
// then the evidence.
#pragma once

#include <string>

#include "sim/analysis/explain/explain.hpp"
#include "sim/analysis/explain/in_common.hpp"
#include "sim/report/data/result.hpp"
#include "sim/support/request.hpp"

namespace kraftsim::report {

[[nodiscard]] Layout explanation_layout();
/// `request` has the seed and the metadata mode of the run.
[[nodiscard]] Result explanation_result(const scenario::Scenario& scenario, const scenario::Explanation& explanation,
                                        const scenario::Request& request);
/// `command` runs what is explained: "kraftsim run demo --seed 7".
void add_explanation(const scenario::Scenario& scenario, const scenario::Explanation& explanation,
                     const std::string& command, doc::Page& page);

/// Analyses the worst 1 % of at least one run. Without a metric, it takes the kind of outage that lasted longest.
[[nodiscard]] scenario::InCommon explain_sweep(const std::vector<const scenario::RunResult*>& runs,
                                               const measure::Metric* metric);
[[nodiscard]] Layout in_common_layout();
/// `request` has the seeds and the metadata mode.
[[nodiscard]] Result in_common_result(const scenario::Scenario& scenario, const scenario::InCommon& found,
                                      const scenario::Request& request);
[[nodiscard]] std::string in_common_summary(const scenario::InCommon& found);
/// `command` explains the seed that follows it.
void add_in_common(const scenario::InCommon& found, const std::string& command, doc::Page& page);
/// The symptom, its causal chain and any repairs, before the reruns have tested the causes.
[[nodiscard]] std::string provisional_text(const scenario::Explanation& explanation);

}  // namespace kraftsim::report
