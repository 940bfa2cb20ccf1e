// Values, samples and coverage markers as text.
// The unit of a metric decides how its value is written.
#include "sim/report/values.hpp"

#include <fmt/format.h>

#include <cmath>

#include "sim/support/layout.hpp"
#include "sim/support/text.hpp"

namespace kraftsim::report {

std::string partition_time_text(std::int64_t nanoseconds) {
  return fmt::format("{:.1f} partition-s", static_cast<double>(nanoseconds) / 1e9);
}

std::string value_text(const std::optional<std::int64_t>& value, measure::Unit unit) {
  if (!value) return "-";
  switch (unit) {
    case measure::Unit::kNanoseconds: return duration_text(*value);
    case measure::Unit::kPartitionNanoseconds: return partition_time_text(*value);
    case measure::Unit::kNone:
    case measure::Unit::kBytes:
    case measure::Unit::kPartsPerMillion:
    case measure::Unit::kCount: return support::grouped(*value);
  }
  return {};
}

std::string sample_text(const std::optional<measure::Sample>& sample, measure::Unit unit) {
  if (!sample) return value_text(std::nullopt, unit);
  return (sample->open ? ">= " : "") + value_text(sample->value, unit);
}

std::string mean_text(double mean, measure::Unit unit) {
  return is_time(unit) ? value_text(std::llround(mean), unit) : mean_text(mean);
}

std::string markers_text(const check::MarkerCounts& counts) {
  std::string text;
  for (std::size_t i = 0; i < check::kMarkers; ++i) {
    if (counts[i] == 0) continue;
    text += fmt::format("{}{} {}", text.empty() ? "" : ", ", check::marker_names()[i].name, count_text(counts[i]));
  }
  return text;
}

}  // namespace kraftsim::report
