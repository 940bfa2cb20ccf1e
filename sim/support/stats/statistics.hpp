// Statistics of samples: quantiles exactly, and the few numbers that cannot be exact (means, confidence intervals).
//
// A quantile is the nearest rank: the smallest sample that at least that share of all samples does not exceed. It is
// always a sample itself, so it has an integer value, and no interpolation rule needs explaining. Doubles appear only
// in what is estimated, and are the same on every compiler: sums are taken in one order, without contraction.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <vector>

namespace kraftsim::measure {

/// The position of a quantile among `count` sorted samples, counted from 1.
[[nodiscard]] std::size_t nearest_rank(std::size_t count, std::uint32_t millionths);

/// The same as Sorted::quantile, but in linear time. For callers that need a single quantile.
[[nodiscard]] std::optional<std::int64_t> select_quantile(std::vector<std::int64_t> samples, std::uint32_t millionths);

/// Samples in ascending order, ready for any number of questions.
class Sorted {
 public:
  Sorted() = default;
  explicit Sorted(std::vector<std::int64_t> samples);

  [[nodiscard]] std::size_t count() const { return samples_.size(); }
  /// Nearest rank; 0 is the least, 1'000'000 the greatest. None if there is no sample.
  [[nodiscard]] std::optional<std::int64_t> quantile(std::uint32_t millionths) const;
  [[nodiscard]] std::optional<std::int64_t> min() const { return quantile(0); }
  [[nodiscard]] std::optional<std::int64_t> max() const { return quantile(1'000'000); }
  /// The sum is exact. None if there is no sample.
  [[nodiscard]] std::optional<double> mean() const;
  [[nodiscard]] std::span<const std::int64_t> samples() const { return samples_; }

 private:
  std::vector<std::int64_t> samples_;
};

/// The mean of some numbers, and an interval for the true mean.
struct Estimate {
  double mean = 0;
  double low = 0;
  double high = 0;
};
/// Student's interval, which misses the true mean with the probability `error`. None below two numbers.
[[nodiscard]] std::optional<Estimate> estimate(std::span<const double> numbers, double error = 0.05);
/// Of the mean. At least two numbers.
[[nodiscard]] double standard_error(std::span<const double> numbers);
/// Student's test: how likely numbers whose true mean is 0 have a mean at least as far from it. At least two numbers.
[[nodiscard]] double error_of_zero(std::span<const double> numbers);

/// How many events to expect at most, or at least, where so many were seen: bounds of a Poisson mean (Garwood 1936).
[[nodiscard]] double most_events(std::uint64_t seen, double confidence);
[[nodiscard]] double least_events(std::uint64_t seen, double confidence);

/// Kolmogorov and Smirnov's two-sample statistic: the largest distance between the two empirical distributions, 0 to 1.
/// None if either has no sample.
[[nodiscard]] std::optional<double> ks_distance(const Sorted& a, const Sorted& b);

}  // namespace kraftsim::measure
