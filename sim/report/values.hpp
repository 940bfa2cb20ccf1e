// Values, samples and coverage markers as text.
// All text reports use these functions, so that they write a value in the same way.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "sim/observe/measure/catalogue/metrics.hpp"
#include "sim/run/run.hpp"

namespace kraftsim::report {

/// "766.8 partition-s": a duration that is summed over partitions, and so can exceed that of the run.
[[nodiscard]] std::string partition_time_text(std::int64_t nanoseconds);
/// As people read it; "-" for none.
[[nodiscard]] std::string value_text(const std::optional<std::int64_t>& value, measure::Unit unit);
/// The same, or ">= 49.9 s" for a lower bound.
[[nodiscard]] std::string sample_text(const std::optional<measure::Sample>& sample, measure::Unit unit);
[[nodiscard]] std::string mean_text(double mean, measure::Unit unit);

/// "split_vote 2, truncation 1"; empty if no coverage marker was hit.
[[nodiscard]] std::string markers_text(const check::MarkerCounts& counts);

}  // namespace kraftsim::report
