// The latencies of skipped time are repetitions of a short sample. About one in n of the true ones would have exceeded
// a sample of n, so that many of a run's highest latencies are only lower bounds. The others and the mean are unbiased.
#pragma once

#include <cstdint>

#include "sim/model/spec/spec.hpp"
#include "sim/observe/measure/measures.hpp"
#include "sim/scenario/scenario.hpp"

namespace kraftsim::scenario {

/// The length of a sample that has ten values above each quantile of a latency that the scenario limits.
[[nodiscard]] Duration sample_for_expectations(const Scenario& scenario, const cluster::ClusterSpec& spec);

/// Marks the `count` highest values of each stage.
void mark_unsampled_commits(std::int64_t count, measure::CommitStages& commits);
/// Marks the quantiles that the `count` slowest writes of each set of clients fill, in a run of this length.
void mark_unsampled_writes(std::int64_t count, Duration run, measure::Data& data);

}  // namespace kraftsim::scenario
