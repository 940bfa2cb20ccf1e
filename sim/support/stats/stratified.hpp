// The total of a quantity over strata that were sampled separately, with a 95 % confidence interval.
// The interval remains valid if a few samples carry most of the total, or if the quantity was never observed.
#pragma once

#include <span>

#include "sim/support/stats/statistics.hpp"

namespace kraftsim::measure {

/// A sum of independent estimates, one for each stratum.
class StratifiedTotal {
 public:
  /// Each of at least two samples is an unbiased estimate of the stratum's part. `size_variance` is the relative
  /// variance of the stratum's size, which they all share.
  void add(std::span<const double> samples, double size_variance);
  /// One further sample could have added this much to the total.
  void allow_for(double contribution);

  [[nodiscard]] double mean() const { return mean_; }
  /// For a quantity that is never negative: the gamma interval of Fay and Feuer (1997).
  [[nodiscard]] Estimate non_negative() const;
  /// For a difference: Student's interval.
  [[nodiscard]] Estimate symmetric() const;

 private:
  /// Widened for the error of its own estimate, by Satterthwaite's degrees of freedom.
  [[nodiscard]] double widened_variance() const;

  double mean_ = 0;
  double variance_ = 0;
  double squares_per_degree_ = 0;
  double largest_contribution_ = 0;
};

}  // namespace kraftsim::measure
