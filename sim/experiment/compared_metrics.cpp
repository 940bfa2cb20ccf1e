// An idle KRaft controller commits NoOpRecord batches, so only client operations count as metadata writes.
#include "sim/experiment/compared_metrics.hpp"

#include <algorithm>
#include <array>
#include <cstdint>
#include <string_view>

#include "sim/experiment/missing_metrics.hpp"

namespace kraftsim::report {
namespace {

enum class Shown : std::uint8_t { kUnlessZero, kIfObserved, kWithWrites, kAsCommitStage };

struct ComparedMetric {
  std::string_view metric;
  std::string_view words;
  Shown shown = Shown::kUnlessZero;
};
constexpr std::array kComparedMetrics{
    ComparedMetric{"metadata_lost", "metadata lost"},
    ComparedMetric{"records_lost", "records lost"},
    ComparedMetric{"partitions_with_loss", "partitions with data loss", Shown::kIfObserved},
    ComparedMetric{"unavailable_controller", "controller unavailability"},
    ComparedMetric{"unavailable_changes", "metadata write unavailability"},
    ComparedMetric{"unavailable_partitions_longest", "longest partition outage"},
    ComparedMetric{"unavailable_acks_all_longest", "longest acks=all outage"},
    ComparedMetric{"unavailable_writing_longest", "longest produce outage"},
    ComparedMetric{"unavailable_reading_longest", "longest consume outage"},
    ComparedMetric{"operations_failed", "failed metadata operations"},
    ComparedMetric{"operation_latency", "metadata operation latency", Shown::kWithWrites},
    ComparedMetric{"commit_latency", "commit latency", Shown::kWithWrites},
    ComparedMetric{"commit_lingered", "commit stage: linger", Shown::kAsCommitStage},
    ComparedMetric{"commit_leader_durable", "commit stage: leader fsync", Shown::kAsCommitStage},
    ComparedMetric{"commit_replicated", "commit stage: replication", Shown::kAsCommitStage},
    ComparedMetric{"metadata_propagation", "metadata propagation", Shown::kWithWrites},
};

bool may_be_nonzero(const Summary& side, const measure::Metric& metric, bool counts_open) {
  return std::ranges::any_of(side.values, [&](const RunValues& run) {
    const auto& value = run.of(metric).compared;
    return value && (value->mean != 0 || (counts_open && value->open));
  });
}

}  // namespace

std::vector<const measure::Metric*> default_metrics(const std::vector<Summary>& sides) {
  const bool has_writes = std::ranges::any_of(
      sides, [](const Summary& side) { return !why_missing(side, *measure::find_metric("operation_latency")); });
  std::vector<const measure::Metric*> metrics;
  for (const ComparedMetric& row : kComparedMetrics) {
    const measure::Metric* metric = measure::find_metric(row.metric);
    const auto has_impact = [&](const Summary& side) {
      return may_be_nonzero(side, *metric, /*counts_open=*/row.shown == Shown::kUnlessZero);
    };
    if ((row.shown == Shown::kWithWrites && has_writes) ||
        ((row.shown == Shown::kUnlessZero || row.shown == Shown::kIfObserved) &&
         std::ranges::any_of(sides, has_impact))) {
      metrics.push_back(metric);
    }
  }
  return metrics;
}

std::vector<const measure::Metric*> stages_of(const measure::Metric& metric) {
  std::vector<const measure::Metric*> stages;
  if (metric.name != "commit_latency") return stages;
  for (const ComparedMetric& row : kComparedMetrics) {
    if (row.shown == Shown::kAsCommitStage) stages.push_back(measure::find_metric(row.metric));
  }
  return stages;
}

std::string words(const measure::Metric& metric) {
  const auto known = std::ranges::find(kComparedMetrics, metric.name, &ComparedMetric::metric);
  return std::string(known == kComparedMetrics.end() ? metric.name : known->words);
}

}  // namespace kraftsim::report
