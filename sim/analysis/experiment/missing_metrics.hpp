// Why a configuration has no value for a metric. Reports state this for every metric that was requested, so that none
// is dropped silently.
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <string>

#include "sim/analysis/experiment/summary.hpp"

namespace kraftsim::report {

enum class Missing : std::uint8_t {
  kOtherMode,    // the metric exists only in another metadata mode
  kNotRecorded,  // the results were saved by a release that lacked it
  kNoSamples,
};
inline constexpr std::array kMissingReasons{Missing::kOtherMode, Missing::kNotRecorded, Missing::kNoSamples};
/// The JSON name: "other_mode".
[[nodiscard]] std::string reason_name(Missing reason);
/// For a cell of a table: "not in this mode".
[[nodiscard]] std::string missing_label(Missing reason);

/// The metric belongs to another mode. A migrating cluster has the failovers of both.
[[nodiscard]] bool is_of_other_mode(const measure::Metric& metric, cluster::Coordination coordination);
/// None if the side has a value or a lower bound.
[[nodiscard]] std::optional<Missing> why_missing(const Summary& side, const measure::Metric& metric);

/// "sessions_expired exists only in ZooKeeper mode". `where` names the runs that lack the metric.
[[nodiscard]] std::string missing_text(const measure::Metric& metric, Missing reason, const std::string& where);

}  // namespace kraftsim::report
