// Reruns: runs variants of a scenario in parallel batches, and measures an effect in each.
//
// Rerun i of a series is either the run with the i-th other seed, or the i-th reseeded fork of the original seed's
// run. Two variants are therefore paired by that number. No result depends on the number of threads.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "sim/analysis/explain/effect.hpp"

namespace kraftsim::scenario {

struct ExplainOptions;

struct Rerun {
  std::int64_t value = 0;
  bool open = false;             // `value` is a lower bound
  bool reaches_horizon = false;  // it is open only because an outage outlasts the extension
  std::int64_t split_votes = 0;
  std::string model_gap{};   // as in Measurement
  Limit::Outcome outcome{};  // at the scenario's duration, unless it is undecided then and fails in the extension
  std::string objection{};   // as in Measurement
  Duration duration{};       // more than the scenario's if it was extended
  std::uint64_t work = 0;    // in native events or their equivalent, so that budgets need no clock
};

/// The reruns of one variant so far, in order and without gaps.
struct Series {
  const Scenario* scenario = nullptr;
  Time fork_at{};                        // 0: other seeds
  std::optional<std::int64_t> enough{};  // a rerun that has reached this value is not extended; with 0, none is
  bool is_original = false;              // it has the seed of the run that is explained, and then those before it
  std::vector<Rerun> reruns{};

  /// The mean of a rerun; 0 without any.
  [[nodiscard]] std::uint64_t work_per_rerun() const;
};

class Reruns {
 public:
  struct Request {
    Series* series = nullptr;
    std::uint64_t size = 0;  // that the series is to reach
  };

  /// The arguments must outlive it.
  Reruns(const Effect& effect, const ExplainOptions& options) : effect_(&effect), options_(&options) {}

  /// Each series occurs once. After an interruption they may be shorter than requested.
  void extend(const std::vector<Request>& requests);
  [[nodiscard]] bool is_interrupted() const { return is_interrupted_; }
  /// Of all reruns so far.
  [[nodiscard]] std::uint64_t work() const { return work_; }

 private:
  const Effect* effect_;
  const ExplainOptions* options_;
  bool is_interrupted_ = false;
  std::uint64_t work_ = 0;
};

/// Of a whole run, in the units of Rerun::work.
[[nodiscard]] std::uint64_t work_of(const RunResult& run);

}  // namespace kraftsim::scenario
