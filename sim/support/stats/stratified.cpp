// Without any observation, the upper bound is the Poisson bound for the stratum whose samples weigh most.
#include "sim/support/stats/stratified.hpp"

#include <algorithm>
#include <boost/math/distributions/students_t.hpp>
#include <boost/math/special_functions/gamma.hpp>
#include <cmath>
#include <numeric>

#include "core/base/check.hpp"

namespace kraftsim::measure {
namespace stratified {
namespace {

constexpr double kTail = 0.025;
constexpr double kNormalQuantile = 1.959964;

double gamma_quantile(double mean, double variance, double probability) {
  constexpr double kLargestShape = 1e7;
  if (mean <= 0 || variance <= 0) return mean;
  const double shape = std::min(mean * mean / variance, kLargestShape);
  return boost::math::gamma_p_inv(shape, probability) * mean / shape;
}

}  // namespace
}  // namespace stratified

void StratifiedTotal::add(std::span<const double> samples, double size_variance) {
  ENSURE_GE(samples.size(), 2U);
  const auto count = static_cast<double>(samples.size());
  const double part = std::accumulate(samples.begin(), samples.end(), 0.0) / count;
  const double variance = std::pow(standard_error(samples), 2);
  mean_ += part;
  variance_ += variance + part * part * size_variance;
  squares_per_degree_ += variance * variance / (count - 1);
  allow_for((std::ranges::max(samples) - part) / count);
}

void StratifiedTotal::allow_for(double contribution) {
  largest_contribution_ = std::max(largest_contribution_, contribution);
}

double StratifiedTotal::widened_variance() const {
  constexpr double kMostDegrees = 1000;
  if (squares_per_degree_ <= 0) return variance_;
  const boost::math::students_t student(std::clamp(variance_ * variance_ / squares_per_degree_, 1.0, kMostDegrees));
  return variance_ * std::pow(quantile(student, 1 - stratified::kTail) / stratified::kNormalQuantile, 2);
}

Estimate StratifiedTotal::non_negative() const {
  using namespace stratified;
  const double next = largest_contribution_;
  const double variance = widened_variance();
  return {.mean = mean_,
          .low = gamma_quantile(mean_, variance, kTail),
          .high = gamma_quantile(mean_ + next, variance + next * next, 1 - kTail)};
}

Estimate StratifiedTotal::symmetric() const {
  const double margin = stratified::kNormalQuantile * std::sqrt(widened_variance());
  return {.mean = mean_, .low = mean_ - margin, .high = mean_ + margin};
}

}  // namespace kraftsim::measure
