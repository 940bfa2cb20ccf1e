// Proportions: how often something happened in independent trials, with exact intervals and tests.
// Unlike normal approximations, they are valid when it happened in none or all of the trials.
#pragma once

#include <cstdint>

#include "sim/support/stats/statistics.hpp"

namespace kraftsim::measure {

/// `hits` is at most `trials`.
struct Proportion {
  std::uint64_t hits = 0;
  std::uint64_t trials = 0;
};

/// The Clopper-Pearson interval, which misses the true probability at most with the probability `error`.
/// Requires at least one trial.
[[nodiscard]] Estimate exact_estimate(Proportion proportion, double error = 0.05);
/// Fisher's exact test, two-sided: the p-value of the hypothesis that both have the same probability.
[[nodiscard]] double error_of_equal(Proportion one, Proportion other);

}  // namespace kraftsim::measure
