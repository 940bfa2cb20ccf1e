// A quantile is lowest if every open interval ends now, and highest if none ever does.
#include "sim/stats/censored.hpp"

#include <limits>
#include <utility>
#include <vector>

namespace kraftsim::measure {

Censored::Censored(std::span<const Sample> samples) {
  std::vector<std::int64_t> all;
  std::vector<std::int64_t> closed;
  for (const Sample& sample : samples) {
    all.push_back(sample.value);
    if (!sample.open) closed.push_back(sample.value);
  }
  all_ = Sorted(std::move(all));
  closed_ = Sorted(std::move(closed));
}

std::optional<Range> Censored::quantile_range(std::uint32_t millionths) const {
  if (count() == 0) return std::nullopt;
  const std::size_t index = nearest_rank(count(), millionths) - 1;
  Range range{.low = all_.samples()[index], .high = {}};
  if (index < closed_.count()) range.high = closed_.samples()[index];
  return range;
}

std::optional<Sample> Censored::quantile(std::uint32_t millionths) const {
  const auto range = quantile_range(millionths);
  return range ? std::optional(range->sample()) : std::nullopt;
}

std::optional<Sample> Censored::sum() const {
  if (count() == 0) return std::nullopt;
  Sample total{.open = open() > 0};
  for (const std::int64_t value : all_.samples()) {
    if (__builtin_add_overflow(total.value, value, &total.value)) {
      return Sample{.value = std::numeric_limits<std::int64_t>::max(), .open = true};
    }
  }
  return total;
}

}  // namespace kraftsim::measure
