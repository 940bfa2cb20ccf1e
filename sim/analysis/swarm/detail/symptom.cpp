// The classification of narrative entries.
#include "sim/analysis/swarm/detail/symptom.hpp"

#include <algorithm>

#include "sim/observe/measure/catalogue/metrics.hpp"

namespace kraftsim::scenario {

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
  const auto kind = known != nullptr ? known->event : std::nullopt;
  const measure::Entry* longest = nullptr;
  for (const measure::Entry& entry : measures.events) {
    if (entry.kind == kind && (longest == nullptr || entry.duration > longest->duration)) longest = &entry;
  }
  if (longest == nullptr) return {};
  return as_interval(*longest, measures);
}

}  // namespace kraftsim::scenario
