// An idle KRaft controller commits NoOpRecord batches, so only client operations count as metadata writes.
// These functions read only Summary::values, which is all that a sweep held by Python has.
#include "sim/analysis/experiment/compared_metrics.hpp"

#include <algorithm>

#include "sim/analysis/experiment/missing_metrics.hpp"
#include "sim/observe/measure/catalogue/events.hpp"

namespace kraftsim::report {
namespace {

bool may_be_nonzero(const Summary& side, const measure::Metric& metric) {
  return std::ranges::any_of(side.values, [&](const RunValues& run) {
    const auto& value = run.of(metric).compared;
    return value && (value->mean != 0 || (value->open && metric.can_be_open()));
  });
}

bool varies(const std::vector<Summary>& sides, const measure::Metric& metric) {
  std::optional<double> first;
  for (const Summary& side : sides) {
    for (const RunValues& run : side.values) {
      const auto& value = run.of(metric).observed;
      if (value && first && first != value->mean) return true;
      if (value) first = value->mean;
    }
  }
  return false;
}

}  // namespace

measure::Metrics default_metrics(const std::vector<Summary>& sides) {
  measure::Metrics shown;
  for (const measure::Metric* harm : measure::harm_metrics()) {
    const measure::Metric* const total = total_of(*harm);
    // A total over partitions or clients hides how long any one of them waited.
    const measure::Metric* const metric = total != nullptr && !depends_on_partitions(harm->subject) ? total : harm;
    if (std::ranges::any_of(sides, [&](const Summary& side) { return may_be_nonzero(side, *metric); })) {
      shown.push_back(metric);
    }
  }
  std::ranges::stable_partition(shown, &measure::Metric::is_outage_duration);
  const auto has_samples = [&](const measure::Metric* latency) {
    return std::ranges::any_of(sides, [&](const Summary& side) { return !why_missing(side, *latency); });
  };
  const measure::Metrics latencies = measure::latency_metrics();
  const bool has_metadata_writes = std::ranges::any_of(
      latencies, [&](const measure::Metric* latency) { return latency->per == "operation" && has_samples(latency); });
  for (const measure::Metric* latency : latencies) {
    const bool is_of_records = latency->clients != measure::ClientRole::kNone;
    if (is_of_records ? has_samples(latency) : has_metadata_writes) shown.push_back(latency);
  }
  return shown;
}

measure::Metrics differing_metrics(const Summary& a, const Summary& b) {
  measure::Metrics differing;
  for (const measure::Metric& metric : measure::metrics()) {
    bool differs = false;
    for_each_pair(a.values, b.values, [&](const RunValues& first, const RunValues& second) {
      differs = differs || first.of(metric) != second.of(metric);
      for (const EntryMeans& each : first.entries) {
        if (each.metric != &metric) continue;
        const MetricMeans& other = second.of(metric, each.entry);
        differs = differs || (other.observed && other != each.means);
      }
    });
    if (differs) differing.push_back(&metric);
  }
  return differing;
}

const measure::Metric& varying_metric(const std::vector<Summary>& sides) {
  const measure::Metrics shown = default_metrics(sides);
  for (const measure::Metric* metric : shown) {
    if (varies(sides, *metric)) return *metric;
  }
  // A constant loss or outage says more than a diagnostic that varies.
  if (!shown.empty()) return *shown.front();
  for (const measure::Metric& metric : measure::metrics()) {
    if (varies(sides, metric)) return metric;
  }
  return *measure::outage_metrics().front();
}

const measure::Metric& longest_outage(std::span<const RunValues> runs) {
  const auto longest = [&](const measure::Metric* metric) {
    double most = 0;
    for (const RunValues& run : runs)
      most = std::max(most, run.of(*metric).observed.value_or(measure::RunValue{}).mean);
    return most;
  };
  return *std::ranges::max(measure::outage_metrics(), {}, longest);
}

}  // namespace kraftsim::report
