// Runs as a trace for Perfetto (ui.perfetto.dev), in the JSON format that Chrome began and many viewers open. What a
// run was like it takes from its measures and its story.
#pragma once

#include <span>
#include <string>

#include "sim/run/run.hpp"

namespace kraftsim::report {

/// A group of tracks for each node, with its roles, pauses and Kafka's metrics; and one for the whole cluster, with the
/// faults, the story and what was not to be had. Time 0 is the scenario's.
[[nodiscard]] std::string perfetto(std::span<const scenario::RunResult> runs);

}  // namespace kraftsim::report
