// Sampling to a precision: a sweep adds seeds until some quantiles are known well enough.
// Each interim analysis spends half of what is left of an error rate of 5 %, so the last holds with 95 % confidence.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "sim/observe/measure/catalogue/metrics.hpp"
#include "sim/support/stats/quantile_interval.hpp"

namespace kraftsim::search {

/// A quantile of a metric that is to be known within a fraction of itself. Both are strictly between 0 and 1.
struct Goal {
  const measure::Metric* metric = nullptr;
  double quantile = 0.5;
  double within = 0;

  /// "commit_latency p99=5%", in which the quantile is optional. Throws OptionError.
  [[nodiscard]] static Goal parse(const std::string& text);
  /// "commit_latency p99".
  [[nodiscard]] std::string subject() const;
  /// As `parse` takes it.
  [[nodiscard]] std::string text() const;
};

/// The number of seeds depends only on the results of the seeds before, so a resumed sweep stops at the same one.
class Precision {
 public:
  /// The samples of a metric in the first so many seeds, for each side of the sweep.
  using Lookup = std::function<std::vector<measure::SamplesByRun>(const measure::Metric&, std::uint64_t seeds)>;

  Precision(std::vector<Goal> goals, std::uint64_t most_seeds);

  /// How many seeds the next analysis needs, or the last one had.
  [[nodiscard]] std::uint64_t seeds() const { return seeds_; }
  /// Makes that analysis, and returns whether more seeds are needed. It does not end below `least_seeds`.
  bool advance(const Lookup& samples, std::uint64_t least_seeds);

  /// The last analysis has been made.
  [[nodiscard]] bool has_ended() const { return has_ended_; }
  [[nodiscard]] bool is_reached() const { return has_ended_ && missed_.empty(); }
  /// "The target precision was not reached after 200 seeds: commit_latency p99.". Only if it has ended.
  [[nodiscard]] std::string outcome() const;

 private:
  std::vector<Goal> goals_;
  std::uint64_t most_seeds_;
  std::uint64_t seeds_;
  double error_ = 0.05;  // that has not been spent
  bool has_ended_ = false;
  std::vector<std::string> missed_;  // the goals that the last analysis missed
};

}  // namespace kraftsim::search
