// Results as pages: one HTML file that needs nothing else, for a browser, a CI's artefacts or a notebook.
//
// Looks and scripts are those of page.html and the files that it names. This must not know how results are made: it
// shows the JSON of a run, and of many runs a number per run and metric.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "sim/analysis/experiment/comparison.hpp"
#include "sim/analysis/experiment/summary.hpp"
#include "sim/report/sweep_facts.hpp"
#include "sim/scenario/scenario.hpp"
#include "sim/support/document.hpp"

namespace kraftsim::report {

/// `result`: the JSON of run_result. `events`: those of each run, from packed_events; none: the page has the timeline
/// and the tables alone. Each run is repeated for its charts (series.hpp).
[[nodiscard]] std::string page(const scenario::Scenario& scenario, const scenario::Document& result,
                               const std::vector<std::string>& events = {});

/// Many runs: how they are distributed, and of each side the one in the middle, the worst, and the first that failed.
/// With a comparison, what was found of each side. `code` has Python's code for each side, which shows the run of
/// "{seed}"; without it, the page names a shell command.
[[nodiscard]] std::string page(const SweepFacts& facts, const std::vector<Summary>& sides, const Comparison* comparison,
                               const std::vector<std::string>& code = {});

/// The catalogue, in the order of `list metrics`. "label" is the title.
[[nodiscard]] scenario::Document metrics_for_page();
/// {metric: value}; of a metric with several samples their mean, null without any.
[[nodiscard]] scenario::Document values_for_page(const scenario::RunResult& run);
/// The names of those values that are lower bounds.
[[nodiscard]] scenario::Document open_for_page(const scenario::RunResult& run);

}  // namespace kraftsim::report
