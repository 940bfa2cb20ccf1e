// The page of one seed of a scenario: its impact, timeline, elections, metrics and final state in each metadata mode.
// The pages of sweeps and the playground reuse its parts.
#pragma once

#include <string>
#include <vector>

#include "sim/report/document/page.hpp"
#include "sim/report/run/answer.hpp"
#include "sim/run/run.hpp"
#include "sim/scenario/scenario.hpp"
#include "sim/support/document.hpp"

namespace kraftsim::report {

/// Heading::summary.
[[nodiscard]] std::string run_summary(const std::vector<scenario::RunResult>& runs);
/// The timeline of each run is the chart with the run's index.
void add_runs(const scenario::Scenario& scenario, const std::vector<scenario::RunResult>& runs, doc::Page& page);

/// The page's label for runs that pass with this harm. `has_limits`: more than the invariants was checked.
void qualify_pass(doc::Page& page, Harm harm, bool has_limits);
/// The rows of the impact table.
[[nodiscard]] doc::Items impact_items(const scenario::Scenario& scenario, const scenario::RunResult& run);
[[nodiscard]] doc::Viewer timeline_viewer(const measure::Measures& measures, std::size_t chart);
/// The same as chart 0, for a run that has not ended: an interval that is open has lasted "so far".
[[nodiscard]] doc::Viewer live_viewer(const measure::Measures& measures);
/// "kraftsim explain FILE --coordination kraft --seed 7".
[[nodiscard]] std::string explain_command(const scenario::Scenario& scenario, const scenario::RunResult& run);

/// The data of the chart that timeline_viewer refers to. `run` is one of the "runs" of the JSON result, and `events`
/// is from packed_events, or empty. With `with_series`, the run is repeated for its charts (series.hpp).
[[nodiscard]] scenario::Document timeline_data(const scenario::Scenario& scenario, std::uint64_t seed,
                                               const scenario::Document& run, bool with_series,
                                               const std::string& events = {});

}  // namespace kraftsim::report
