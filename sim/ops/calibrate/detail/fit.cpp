// Both distributions have steps where many samples are equal, as clocks make them; so each is looked at from both sides
// of every value.
#include "sim/ops/calibrate/detail/fit.hpp"

#include <algorithm>
#include <cmath>
#include <cstdint>

#include "core/base/check.hpp"
#include "core/base/rng.hpp"

namespace kraftsim::tools {
namespace {

using engine::Quantiles;
using kraft::Duration;
using Point = Quantiles::Point;

constexpr double kWhole = 1e6;  // millionths
constexpr std::uint32_t kMillion = 1'000'000;
constexpr std::size_t kMostPoints = 40;

/// The shares of samples below a value, and up to it.
struct Step {
  Duration value{};
  double below = 0;
  double up_to = 0;
};

std::vector<Step> steps(std::vector<Duration> samples) {
  std::ranges::sort(samples);
  const auto all = static_cast<double>(samples.size());
  std::vector<Step> result;
  for (std::size_t i = 0; i < samples.size(); ++i) {
    if (result.empty() || result.back().value != samples[i]) {
      result.push_back({.value = samples[i], .below = static_cast<double>(i) / all});
    }
    result.back().up_to = static_cast<double>(i + 1) / all;
  }
  return result;
}

/// The same of the quantiles.
Step step_at(const std::vector<Point>& points, Duration value) {
  Step step{.value = value, .below = 1, .up_to = 0};
  if (value < points.front().value) return {.value = value};
  for (std::size_t i = 0; i < points.size(); ++i) {
    const double share = points[i].millionths / kWhole;
    if (points[i].value == value) {
      step.below = std::min(step.below, share);
      step.up_to = std::max(step.up_to, share);
    } else if (i > 0 && points[i - 1].value < value && value < points[i].value) {
      const double from = points[i - 1].millionths / kWhole;
      const auto part = static_cast<double>((value - points[i - 1].value).count()) /
                        static_cast<double>((points[i].value - points[i - 1].value).count());
      return {.value = value, .below = from + part * (share - from), .up_to = from + part * (share - from)};
    }
  }
  if (value > points.back().value) return {.value = value, .below = 1, .up_to = 1};
  return step;
}

void add(std::vector<Point>& points, double share, Duration value) {
  const auto millionths = static_cast<std::uint32_t>(std::lround(share * kWhole));
  const auto at = std::ranges::lower_bound(points, millionths, {}, &Point::millionths);
  if (at == points.end() || at->millionths != millionths) points.insert(at, {millionths, value});
}

}  // namespace

std::vector<Point> fit(std::vector<Duration> samples) {
  ENSURE(!samples.empty());
  const std::vector<Step> observed = steps(samples);
  std::ranges::sort(samples);
  const auto all = static_cast<double>(samples.size());
  std::vector<Point> points{{0, samples.front()}, {kMillion, samples.back()}};
  // A line from the bulk to the longest would make rare times far too common.
  for (const std::size_t left : {1U, 2U, 3U, 5U, 10U, 20U}) {
    if (left < samples.size()) add(points, 1 - static_cast<double>(left) / all, samples[samples.size() - left - 1]);
  }
  const double good_enough = std::max(0.01, 0.5 / std::sqrt(all));  // other samples would be no nearer
  while (points.size() < kMostPoints) {
    double worst = good_enough;
    double share = 0;
    Duration value{};
    for (const Step& step : observed) {
      const Step fitted = step_at(points, step.value);
      if (std::abs(fitted.up_to - step.up_to) > worst) {
        worst = std::abs(fitted.up_to - step.up_to);
        share = step.up_to;
        value = step.value;
      }
      if (std::abs(fitted.below - step.below) > worst) {
        worst = std::abs(fitted.below - step.below);
        share = step.below + 1 / kWhole;
        value = step.value;
      }
    }
    const std::size_t had = points.size();
    if (worst > good_enough) add(points, share, value);
    if (points.size() == had) break;
  }
  return points;
}

double distance(const std::vector<Point>& points, std::vector<Duration> samples) {
  double largest = 0;
  for (const Step& step : steps(std::move(samples))) {
    const Step fitted = step_at(points, step.value);
    largest = std::max({largest, std::abs(fitted.up_to - step.up_to), std::abs(fitted.below - step.below)});
  }
  return largest;
}

Halves halves(const std::vector<Duration>& samples) {
  constexpr std::size_t kBlocks = 20;
  Halves result;
  for (std::size_t i = 0; i < samples.size(); ++i) {
    (i * kBlocks / samples.size() % 2 == 0 ? result.kept : result.held).push_back(samples[i]);
  }
  return result;
}

double by_chance(const Halves& halves) {
  constexpr double kOf95 = 1.358;
  return kOf95 * std::sqrt(1 / static_cast<double>(halves.kept.size()) + 1 / static_cast<double>(halves.held.size()));
}

namespace {

double variance_of_counts(const std::vector<Duration>& gaps, Duration window) {
  std::vector<double> counts(1);
  Duration at{};
  for (const Duration gap : gaps) {
    for (at += gap; at >= window; at -= window) counts.push_back(0);
    ++counts.back();
  }
  counts.pop_back();  // the last window is not over
  if (counts.size() < 2) return 0;
  double mean = 0;
  for (const double count : counts) mean += count / static_cast<double>(counts.size());
  double variance = 0;
  for (const double count : counts) variance += (count - mean) * (count - mean);
  return variance / static_cast<double>(counts.size() - 1);
}

}  // namespace

double clustering(const std::vector<Duration>& gaps) {
  constexpr int kShuffles = 20;
  Duration sum{};
  for (const Duration gap : gaps) sum += gap;
  if (gaps.size() < 100 || sum == Duration{}) return 1;
  const Duration window = sum * 10 / static_cast<std::int64_t>(gaps.size());
  kraft::Rng rng(1);
  double shuffled = 0;
  std::vector<Duration> others = gaps;
  for (int i = 0; i < kShuffles; ++i) {
    rng.shuffle(others);
    shuffled += variance_of_counts(others, window) / kShuffles;
  }
  return shuffled > 0 ? variance_of_counts(gaps, window) / shuffled : 1;
}

}  // namespace kraftsim::tools
