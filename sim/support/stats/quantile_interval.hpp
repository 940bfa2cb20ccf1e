// Distribution-free confidence intervals of quantiles, from order statistics. Samples of one run are correlated, so
// they count for fewer independent ones: a design effect, estimated by comparing runs (Kish 1965, Woodruff 1952).
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "sim/support/stats/censored.hpp"

namespace kraftsim::measure {

using SamplesByRun = std::vector<std::vector<Sample>>;

struct QuantileInterval {
  std::optional<std::int64_t> value;  // none: there is no sample
  std::optional<std::int64_t> low;    // none: too few runs for this bound
  std::optional<std::int64_t> high;
  bool open = false;  // `value` is only a lower bound

  /// Whether both bounds are known and differ from the value by at most this fraction of it.
  [[nodiscard]] bool within(double fraction) const;
};

/// `quantile` is strictly between 0 and 1. The interval misses the true quantile with the probability `error`.
[[nodiscard]] QuantileInterval quantile_interval(const SamplesByRun& runs, double quantile, double error);
/// Estimates the number of runs after which the interval is within `fraction` of the quantile; none if it cannot.
/// Open samples count at their lower bounds.
[[nodiscard]] std::optional<std::uint64_t> runs_for_precision(const SamplesByRun& runs, double quantile,
                                                              double fraction, double error);

}  // namespace kraftsim::measure
