// The result of `run`: one seed of a scenario, in each of its metadata modes.
// The HTML report and the playground read its JSON.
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
[[nodiscard]] Result run_result(const scenario::Scenario& scenario, const std::vector<scenario::RunResult>& runs,
                                const std::string& command = {});
/// Why this run did not pass.
[[nodiscard]] VerdictReason reason_of(const scenario::RunResult& run);

}  // namespace kraftsim::report
