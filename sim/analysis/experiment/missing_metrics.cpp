// Samples are looked up in Summary::values, which is all that a sweep held by Python has.
#include "sim/analysis/experiment/missing_metrics.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace kraftsim::report {

std::string reason_name(Missing reason) {
  switch (reason) {
    case Missing::kOtherMode: return "other_mode";
    case Missing::kNotRecorded: return "not_recorded";
    case Missing::kNoSamples: return "no_samples";
  }
  return {};
}

std::string missing_label(Missing reason) {
  switch (reason) {
    case Missing::kOtherMode: return "not in this mode";
    case Missing::kNotRecorded: return "not recorded";
    case Missing::kNoSamples: return "no samples";
  }
  return {};
}

bool is_of_other_mode(const measure::Metric& metric, cluster::Coordination coordination) {
  if (coordination == cluster::Coordination::kMigration && metric.per == "failover") return false;
  return metric.only.value_or(coordination) != coordination;
}

std::optional<Missing> why_missing(const Summary& side, const measure::Metric& metric) {
  if (is_of_other_mode(metric, side.side->coordination)) return Missing::kOtherMode;
  const auto has_value = [&](const RunValues& run) { return run.of(metric).observed.has_value(); };
  if (std::ranges::any_of(side.values, has_value)) return std::nullopt;
  const auto lacks_it = [&](const scenario::RunResult* run) { return !metric.recorded(run->measures); };
  return std::ranges::any_of(side.side->runs, lacks_it) ? Missing::kNotRecorded : Missing::kNoSamples;
}

std::string missing_text(const measure::Metric& metric, Missing reason, const std::string& where) {
  switch (reason) {
    case Missing::kOtherMode:
      if (metric.only == cluster::Coordination::kMigration) {
        return fmt::format("{} exists only in a migration", metric.name);
      }
      return fmt::format("{} exists only in {} mode", metric.name, title(*metric.only));
    case Missing::kNotRecorded:
      return fmt::format("{} was not recorded by the release that saved these results", metric.name);
    case Missing::kNoSamples: return fmt::format("{} has no samples in {}", metric.name, where);
  }
  return {};
}

}  // namespace kraftsim::report
