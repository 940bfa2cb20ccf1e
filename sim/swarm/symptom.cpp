// The classification of narrative entries.
#include "sim/swarm/symptom.hpp"

#include <algorithm>
#include <array>

#include "sim/measure/metrics.hpp"

namespace kraftsim::scenario {
namespace {

struct MetricSymptom {
  std::string_view prefix;  // of the metric's name
  measure::Kind kind;
};
constexpr std::array kMetricSymptoms{
    MetricSymptom{"unavailable_controller", measure::Kind::kControllerLost},
    MetricSymptom{"unavailable_changes", measure::Kind::kChangesStood},
    MetricSymptom{"write_gap", measure::Kind::kChangesStood},
    MetricSymptom{"unavailable_partitions", measure::Kind::kPartitionsUnserved},
    MetricSymptom{"unavailable_writing", measure::Kind::kWritingStood},
    MetricSymptom{"records_failed", measure::Kind::kWritingStood},
    MetricSymptom{"unavailable_reading", measure::Kind::kReadingStood},
    MetricSymptom{"group_rebalances", measure::Kind::kGroupRebalance},
    MetricSymptom{"records_reread", measure::Kind::kGroupRebalance},
    MetricSymptom{"unavailable_offset_commits", measure::Kind::kCommitsUnavailable},
    MetricSymptom{"reassignment", measure::Kind::kReassignment},
    MetricSymptom{"records_lost", measure::Kind::kRecordsLost},
    MetricSymptom{"brokers_fenced", measure::Kind::kBrokersFenced},
    MetricSymptom{"shutdown", measure::Kind::kStopped},
    MetricSymptom{"voters_behind", measure::Kind::kVoterBehind},
    MetricSymptom{"sessions_expired", measure::Kind::kSessionsExpired},
    MetricSymptom{"ensemble_failover", measure::Kind::kEnsembleLeader},
};

std::optional<measure::Kind> kind_measured_by(const measure::Metric& metric) {
  if (metric.per == "failover") return measure::Kind::kControllerLost;
  for (const MetricSymptom& row : kMetricSymptoms) {
    if (metric.name.starts_with(row.prefix)) return row.kind;
  }
  return {};
}

}  // namespace

measure::Entry as_interval(measure::Entry entry, const measure::Measures& measures) {
  if (!entry.duration) return entry;
  entry.at = start_of(entry);
  const kraft::Time end = std::min(end_of(entry), measures.end);
  entry.at = std::max(entry.at, kraft::Time{});
  entry.duration = std::max(end - entry.at, kraft::Duration{});
  return entry;
}

kraft::Time end_of(const measure::Entry& interval) {
  return interval.at + interval.duration.value_or(kraft::Duration{});
}

std::optional<measure::Entry> symptom_of(std::string_view metric, const measure::Measures& measures) {
  const measure::Metric* known = measure::find_metric(metric);
  const auto kind = known != nullptr ? kind_measured_by(*known) : std::nullopt;
  const measure::Entry* longest = nullptr;
  for (const measure::Entry& entry : measures.events) {
    if (entry.kind == kind && (longest == nullptr || entry.duration > longest->duration)) longest = &entry;
  }
  if (longest == nullptr) return {};
  return as_interval(*longest, measures);
}

}  // namespace kraftsim::scenario
