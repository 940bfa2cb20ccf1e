// Integers as long as possible: sums and ranks in 128 bits, one division at the end. What must be a double comes after.
// No sample is ever rounded on its way into a quantile.
#include "sim/support/stats/statistics.hpp"

#include <algorithm>
#include <array>
#include <bit>
#include <cmath>
#include <utility>

// With long double, a static initialiser of Boost.Math overflows under Valgrind and aborts the program.
#define BOOST_MATH_PROMOTE_DOUBLE_POLICY false
#include <boost/math/distributions/students_t.hpp>
#include <boost/math/special_functions/gamma.hpp>

#include "core/base/check.hpp"

namespace kraftsim::measure {
namespace {

__extension__ using Wide = __int128;

double mean_of(std::span<const double> numbers) {
  double sum = 0;
  for (const double number : numbers) sum += number;
  return sum / static_cast<double>(numbers.size());
}

/// Least significant digit first, by distance from the minimum: three passes for latencies of up to 8 s in nanoseconds.
void radix_sort(std::vector<std::int64_t>& samples) {
  constexpr int kDigitBits = 11;
  constexpr std::size_t kDigits = std::size_t{1} << kDigitBits;
  const auto [least, greatest] = std::ranges::minmax(samples);
  const auto distance = [origin = static_cast<std::uint64_t>(least)](std::int64_t sample) {
    return static_cast<std::uint64_t>(sample) - origin;
  };
  const int bits = 64 - std::countl_zero(distance(greatest));
  std::vector<std::int64_t> sorted;
  for (int shift = 0; shift < bits; shift += kDigitBits) {
    const auto digit = [&](std::int64_t value) { return static_cast<std::size_t>(distance(value) >> shift) % kDigits; };
    std::array<std::size_t, kDigits> next{};
    for (const std::int64_t sample : samples) ++next[digit(sample)];
    std::size_t position = 0;
    for (std::size_t& count : next) position += std::exchange(count, position);
    sorted.resize(samples.size());
    for (const std::int64_t sample : samples) sorted[next[digit(sample)]++] = sample;
    samples.swap(sorted);
  }
}

}  // namespace

Sorted::Sorted(std::vector<std::int64_t> samples) : samples_(std::move(samples)) {
  constexpr std::size_t kRadixSortFrom = 512;
  if (samples_.size() < kRadixSortFrom) {
    std::ranges::sort(samples_);
  } else {
    radix_sort(samples_);
  }
}

std::size_t nearest_rank(std::size_t count, std::uint32_t millionths) {
  ENSURE_LE(millionths, 1'000'000U);
  const Wide product = Wide{millionths} * static_cast<Wide>(count);
  return std::max<std::size_t>(1, static_cast<std::size_t>((product + 999'999) / 1'000'000));
}

std::optional<std::int64_t> select_quantile(std::vector<std::int64_t> samples, std::uint32_t millionths) {
  const std::size_t rank = nearest_rank(samples.size(), millionths);
  if (samples.empty()) return std::nullopt;
  const auto selected = samples.begin() + static_cast<std::ptrdiff_t>(rank - 1);
  std::ranges::nth_element(samples, selected);
  return *selected;
}

std::optional<std::int64_t> Sorted::quantile(std::uint32_t millionths) const {
  const std::size_t rank = nearest_rank(samples_.size(), millionths);
  return samples_.empty() ? std::nullopt : std::optional(samples_[rank - 1]);
}

std::optional<double> Sorted::mean() const {
  if (samples_.empty()) return std::nullopt;
  Wide sum = 0;
  for (const std::int64_t sample : samples_) sum += sample;
  return static_cast<double>(sum) / static_cast<double>(samples_.size());
}

double standard_error(std::span<const double> numbers) {
  ENSURE_GE(numbers.size(), 2U);
  const double mean = mean_of(numbers);
  double squares = 0;
  for (const double number : numbers) squares += (number - mean) * (number - mean);
  const auto count = static_cast<double>(numbers.size());
  return std::sqrt(squares / (count - 1) / count);
}

std::optional<Estimate> estimate(std::span<const double> numbers, double error) {
  if (numbers.size() < 2) return std::nullopt;
  constexpr double kLeast = 1e-100;  // what is asked for beyond that is no interval
  const boost::math::students_t student(static_cast<double>(numbers.size() - 1));
  const double width = quantile(complement(student, std::max(error, kLeast) / 2)) * standard_error(numbers);
  const double mean = mean_of(numbers);
  return Estimate{.mean = mean, .low = mean - width, .high = mean + width};
}

double error_of_zero(std::span<const double> numbers) {
  const double mean = std::abs(mean_of(numbers));
  const double error = standard_error(numbers);
  if (error == 0) return mean > 0 ? 0 : 1;
  const boost::math::students_t student(static_cast<double>(numbers.size() - 1));
  return 2 * cdf(complement(student, mean / error));
}

double most_events(std::uint64_t seen, double confidence) {
  return boost::math::gamma_p_inv(static_cast<double>(seen + 1), confidence);
}

double least_events(std::uint64_t seen, double confidence) {
  return seen == 0 ? 0 : boost::math::gamma_p_inv(static_cast<double>(seen), 1 - confidence);
}

std::optional<double> ks_distance(const Sorted& a, const Sorted& b) {
  if (a.count() == 0 || b.count() == 0) return std::nullopt;
  const auto xs = a.samples();
  const auto ys = b.samples();
  const auto n = static_cast<Wide>(xs.size());
  const auto m = static_cast<Wide>(ys.size());
  Wide widest = 0;  // times n * m
  std::size_t i = 0;
  std::size_t j = 0;
  while (i < xs.size() && j < ys.size()) {
    const std::int64_t at = std::min(xs[i], ys[j]);
    while (i < xs.size() && xs[i] == at) ++i;
    while (j < ys.size() && ys[j] == at) ++j;
    const Wide distance = static_cast<Wide>(i) * m - static_cast<Wide>(j) * n;
    widest = std::max(widest, distance < 0 ? -distance : distance);
  }
  return static_cast<double>(widest) / static_cast<double>(n * m);
}

}  // namespace kraftsim::measure
