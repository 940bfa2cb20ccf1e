// The two-sided p-value is twice the smaller tail of the hypergeometric distribution.
#include "sim/support/stats/proportion.hpp"

#include <algorithm>
#include <cmath>

// As in statistics.cpp.
#define BOOST_MATH_PROMOTE_DOUBLE_POLICY false
#include <boost/math/special_functions/beta.hpp>

#include "core/base/check.hpp"

namespace kraftsim::measure {
namespace {

double log_binomial(std::uint64_t trials, std::uint64_t hits) {
  const auto log_factorial = [](std::uint64_t number) { return boost::math::lgamma(static_cast<double>(number) + 1); };
  return log_factorial(trials) - log_factorial(hits) - log_factorial(trials - hits);
}

/// The probability that `one` has at most its hits, given the hits of both.
double lower_tail(Proportion one, Proportion other) {
  const std::uint64_t hits = one.hits + other.hits;
  const double all = log_binomial(one.trials + other.trials, hits);
  double sum = 0;
  for (std::uint64_t own = hits - std::min(hits, other.trials); own <= one.hits; ++own) {
    sum += std::exp(log_binomial(one.trials, own) + log_binomial(other.trials, hits - own) - all);
  }
  return sum;
}

}  // namespace

Estimate exact_estimate(Proportion proportion, double error) {
  ENSURE(proportion.trials > 0 && proportion.hits <= proportion.trials);
  const auto hits = static_cast<double>(proportion.hits);
  const auto misses = static_cast<double>(proportion.trials - proportion.hits);
  return {.mean = hits / (hits + misses),
          .low = hits == 0 ? 0 : boost::math::ibeta_inv(hits, misses + 1, error / 2),
          .high = misses == 0 ? 1 : boost::math::ibetac_inv(hits + 1, misses, error / 2)};
}

double error_of_equal(Proportion one, Proportion other) {
  return std::min(1.0, 2 * std::min(lower_tail(one, other), lower_tail(other, one)));
}

}  // namespace kraftsim::measure
