// A quantile is lowest if every open interval ends now, and highest if none ever does.
#include "sim/support/stats/censored.hpp"

#include <algorithm>
#include <limits>
#include <utility>
#include <vector>

namespace kraftsim::measure {

Censored::Censored(std::span<const Sample> samples) {
  std::vector<std::int64_t> all(samples.size());
  std::ranges::transform(samples, all.begin(), &Sample::value);
  all_ = Sorted(std::move(all));
  if (std::ranges::none_of(samples, &Sample::open)) return;
  std::vector<std::int64_t> closed;
  closed.reserve(samples.size());
  for (const Sample& sample : samples) {
    if (!sample.open) closed.push_back(sample.value);
  }
  closed_ = Sorted(std::move(closed));
}

std::optional<Range> Censored::quantile_range(std::uint32_t millionths) const {
  if (count() == 0) return std::nullopt;
  const std::size_t index = nearest_rank(count(), millionths) - 1;
  Range range{.low = all_.samples()[index], .high = {}};
  if (index < closed().count()) range.high = closed().samples()[index];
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
