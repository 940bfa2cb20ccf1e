// Runs as OpenMetrics text, which Prometheus can take in: so that dashboards and alerts can be tried on them. Which
// metrics there are is sim/observe/measure/jmx's affair.
#pragma once

#include <span>
#include <string>

#include "sim/run/run.hpp"

namespace kraftsim::report {

/// Every sample of the table `jmx`, with its time; the scenario's time 0 is 1970-01-01T00:00:00Z. Labels: `instance`,
/// the node; `coordination`; `seed`.
[[nodiscard]] std::string openmetrics(std::span<const scenario::RunResult> runs);

}  // namespace kraftsim::report
