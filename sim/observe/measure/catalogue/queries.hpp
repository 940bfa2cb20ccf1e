// The selections of metrics that reports share. No other code keeps a list of metric names.
// Each result is in order of role, and then in the order of the catalogue.
#pragma once

#include <vector>

#include "sim/observe/measure/catalogue/metrics.hpp"

namespace kraftsim::measure {

using Metrics = std::vector<const Metric*>;

/// One metric for each kind of loss, outage and recovery. An outage is represented by its longest occurrence.
[[nodiscard]] Metrics harm_metrics();
/// Those of them that measure the duration of an outage.
[[nodiscard]] Metrics outage_metrics();
/// Without their stages.
[[nodiscard]] Metrics latency_metrics();
/// The metrics that add up to this latency; empty for most.
[[nodiscard]] Metrics stages_of(const Metric& latency);
/// The sum of the outages of which this metric is the longest; null if there is none.
[[nodiscard]] const Metric* total_of(const Metric& longest);
/// The harm metric that measures events of this kind, preferring a duration; null if there is none.
[[nodiscard]] const Metric* metric_of(Kind event);

}  // namespace kraftsim::measure
