// Results as pages: one HTML file that needs nothing else, for a browser, a CI's artefacts or a notebook.
//
// Looks and scripts are those of page.html and the files that it names. This must not know how results are made: it
// shows what run_json says, and of many runs a number per run and metric.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "sim/experiment/comparison.hpp"
#include "sim/experiment/summary.hpp"
#include "sim/scenario/scenario.hpp"
#include "sim/support/document.hpp"

namespace kraftsim::report {

/// `result`: from run_json. `command`: what makes the same runs again. `events`: those of each run, from packed_events;
/// none: the page has the story and the tables alone. Each run is repeated for its charts (series.hpp).
[[nodiscard]] std::string page(const scenario::Scenario& scenario, const std::string& result,
                               const std::string& command, const std::vector<std::string>& events = {});

/// Many runs: how they are distributed, and of each side the one in the middle, the worst, and the first that failed.
/// With a comparison, what was found of each side. `stopped` is as in PageSource. `requested`: the metrics that a
/// sweep was asked to show.
[[nodiscard]] std::string page(const std::vector<Summary>& sides, const std::string& command,
                               const Comparison* comparison = nullptr, bool stopped = false,
                               const std::vector<const measure::Metric*>& requested = {});

/// Returns the run of one entry of Summary::values.
using RunLookup = std::function<scenario::RunResult(const Summary& side, std::size_t place)>;
struct PageSource {
  RunLookup run_at;
  std::vector<std::string> engine_notes;
  std::vector<std::string> code{};  // by side: shows the run of "{seed}"; empty: the page names a shell command
  bool stopped = false;             // by Ctrl-C or an engine failure: no Kafka engine is started for the charts
  std::vector<const measure::Metric*> requested{};  // the metrics that the distribution opens with
};
/// The same for a caller that has summaries without Side::runs.
[[nodiscard]] std::string page(const std::vector<Summary>& sides, const std::string& command,
                               const Comparison* comparison, const PageSource& source);

/// The catalogue, in the order of `list metrics`. "label" is the title.
[[nodiscard]] scenario::Document metrics_for_page();
/// {metric: value}; of a metric with several samples their mean, null without any.
[[nodiscard]] scenario::Document values_for_page(const scenario::RunResult& run);
/// The names of those values that are lower bounds.
[[nodiscard]] scenario::Document open_for_page(const scenario::RunResult& run);

}  // namespace kraftsim::report
