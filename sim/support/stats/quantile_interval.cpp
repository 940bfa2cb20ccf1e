// The number of samples below the true quantile is binomially distributed, whatever the distribution of the samples.
// With open samples, the quantile is lowest if they all end at their lower bounds, and highest if none ever ends.
#include "sim/support/stats/quantile_interval.hpp"

#include <algorithm>
#include <cmath>
#include <limits>
#include <utility>

namespace kraftsim::measure {
namespace {

constexpr std::int64_t kNeverEnds = std::numeric_limits<std::int64_t>::max();

/// The ranks of the bounds among `count` independent samples: 0 or count + 1 where no sample is a bound.
std::pair<double, double> bounding_ranks(double count, double quantile, double error) {
  const double margin = 12 * std::sqrt(count * quantile * (1 - quantile)) + 12;  // the tails beyond it are negligible
  const auto first = static_cast<std::int64_t>(std::max(0.0, count * quantile - margin));
  const auto last = static_cast<std::int64_t>(std::min(count, count * quantile + margin));
  double below = 0;  // the probability that fewer than k samples are at most the quantile
  double low = 0;
  for (std::int64_t rank = first; rank <= last; ++rank) {
    const auto k = static_cast<double>(rank);
    if (below <= error / 2) low = k;
    below += std::exp(std::lgamma(count + 1) - std::lgamma(k + 1) - std::lgamma(count - k + 1) +
                      k * std::log(quantile) + (count - k) * std::log1p(-quantile));
    if (1 - below <= error / 2) return {low, k + 1};
  }
  return {low, count + 1};
}

class PooledSamples {
 public:
  PooledSamples(const SamplesByRun& runs, double quantile, bool open_never_ends) : quantile_(quantile) {
    const auto value = [&](const Sample& sample) { return sample.open && open_never_ends ? kNeverEnds : sample.value; };
    for (const auto& run : runs) {
      for (const Sample& sample : run) sorted_.push_back(value(sample));
    }
    if (sorted_.empty()) return;
    std::ranges::sort(sorted_);
    const std::int64_t estimate = at(quantile);
    double with_samples = 0;
    double squares = 0;
    for (const auto& run : runs) {
      const auto below = std::ranges::count_if(run, [&](const Sample& sample) { return value(sample) <= estimate; });
      const double excess = static_cast<double>(below) - quantile * static_cast<double>(run.size());
      squares += excess * excess;
      with_samples += run.empty() ? 0 : 1;
    }
    const auto count = static_cast<double>(sorted_.size());
    effective_size_ = with_samples;
    if (with_samples == count || with_samples < 2) return;
    const double variance = squares * with_samples / (with_samples - 1) / (count * count);
    effective_size_ = variance > 0 ? count * std::min(1.0, quantile * (1 - quantile) / count / variance) : count;
  }

  /// The number of independent samples that carry as much information.
  [[nodiscard]] double effective_size() const { return effective_size_; }

  [[nodiscard]] QuantileInterval interval(double size, double error) const {
    QuantileInterval found;
    if (sorted_.empty()) return found;
    const double count = std::max(1.0, std::floor(size));
    const auto [low, high] = bounding_ranks(count, quantile_, error);
    found.value = at(quantile_);
    if (low > 0) found.low = at(low / count);
    if (high <= count) found.high = at(high / count);
    return found;
  }

 private:
  [[nodiscard]] std::int64_t at(double fraction) const {
    const auto count = static_cast<double>(sorted_.size());
    return sorted_[static_cast<std::size_t>(std::clamp(std::ceil(fraction * count - 1e-9), 1.0, count)) - 1];
  }

  double quantile_;
  std::vector<std::int64_t> sorted_;
  double effective_size_ = 0;
};

}  // namespace

bool QuantileInterval::within(double fraction) const {
  if (!value || !low || !high) return false;
  return static_cast<double>(std::max(*high - *value, *value - *low)) <=
         fraction * std::abs(static_cast<double>(*value));
}

QuantileInterval quantile_interval(const SamplesByRun& runs, double quantile, double error) {
  const auto interval = [&](bool open_never_ends) {
    const PooledSamples samples(runs, quantile, open_never_ends);
    return samples.interval(samples.effective_size(), error);
  };
  QuantileInterval found = interval(false);
  const QuantileInterval highest = interval(true);
  found.open = highest.value != found.value;
  found.high = highest.high;
  if (found.open || found.high == kNeverEnds) found.high.reset();
  return found;
}

std::optional<std::uint64_t> runs_for_precision(const SamplesByRun& runs, double quantile, double fraction,
                                                double error) {
  constexpr std::uint64_t kMostRuns = std::uint64_t{1} << 40U;
  const PooledSamples samples(runs, quantile, false);
  if (samples.effective_size() == 0 || fraction <= 0) return std::nullopt;
  const double per_run = samples.effective_size() / static_cast<double>(runs.size());
  const auto suffices = [&](std::uint64_t count) {
    return samples.interval(per_run * static_cast<double>(count), error).within(fraction);
  };
  std::uint64_t few = 1;
  std::uint64_t many = 2;
  for (; !suffices(many); many *= 2) {
    if (many == kMostRuns) return std::nullopt;
    few = many;
  }
  while (many - few > std::max<std::uint64_t>(1, few / 100)) {
    const std::uint64_t middle = (few + many) / 2;
    (suffices(middle) ? many : few) = middle;
  }
  return many;
}

}  // namespace kraftsim::measure
