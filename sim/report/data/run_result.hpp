// The result of `run`: one seed of a scenario, in each of its metadata modes.
// sim/report/run has the content of its page.
#pragma once

#include <string>
#include <vector>

#include "sim/report/data/result.hpp"
#include "sim/run/run.hpp"

namespace kraftsim::report {

[[nodiscard]] Layout run_layout();
/// The scope needs a RunResult and its Scenario.
[[nodiscard]] Fields one_run_fields();

/// There is at least one run, and all have the same seed. Without `command`, that of the first run is printed.
/// `with_events`: the runs are traced, and the timelines show every event.
[[nodiscard]] Result run_result(const scenario::Scenario& scenario, const std::vector<scenario::RunResult>& runs,
                                const std::string& command = {}, bool with_events = false);
/// As timeline_data in sim/report/run/page.hpp.
[[nodiscard]] scenario::Document timeline_data(const scenario::Scenario& scenario, const scenario::RunResult& run,
                                               bool with_series, bool with_events);
/// For `tell` in page.js: the sections "html" of a run that has reached this time, and their "charts".
[[nodiscard]] scenario::Document live_timeline(const scenario::Scenario& scenario, const scenario::RunResult& run,
                                               std::int64_t now_ns);
/// Why this run did not pass.
[[nodiscard]] VerdictReason reason_of(const scenario::RunResult& run);

}  // namespace kraftsim::report
