// Right-censored samples. An interval that is still open when the run ends has no duration, only a lower bound.
// Statistics over such samples are ranges, and are exact only if the open samples cannot change them.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <utility>

#include "sim/support/stats/statistics.hpp"

namespace kraftsim::measure {

struct Sample {
  std::int64_t value = 0;
  bool open = false;  // the true value is at least `value`
  friend bool operator==(const Sample&, const Sample&) = default;
};

/// The values that a statistic can still take.
struct Range {
  std::int64_t low = 0;
  std::optional<std::int64_t> high;  // none: unbounded
  [[nodiscard]] Sample sample() const { return {.value = low, .open = high != low}; }
};

class Censored {
 public:
  Censored() = default;
  explicit Censored(std::span<const Sample> samples);
  /// Samples of which none is open.
  explicit Censored(Sorted samples) : all_(std::move(samples)) {}

  [[nodiscard]] std::size_t count() const { return all_.count(); }
  [[nodiscard]] std::size_t open() const { return all_.count() - closed().count(); }
  /// Every sample, the open ones at their lower bounds.
  [[nodiscard]] const Sorted& lower_bounds() const { return all_; }
  /// Nearest rank, as in Sorted. None if there is no sample.
  [[nodiscard]] std::optional<Range> quantile_range(std::uint32_t millionths) const;
  [[nodiscard]] std::optional<Sample> quantile(std::uint32_t millionths) const;
  [[nodiscard]] std::optional<Sample> max() const { return quantile(1'000'000); }
  [[nodiscard]] std::optional<Sample> sum() const;

 private:
  [[nodiscard]] const Sorted& closed() const { return closed_ ? *closed_ : all_; }

  Sorted all_;
  std::optional<Sorted> closed_;  // only if a sample is open
};

}  // namespace kraftsim::measure
