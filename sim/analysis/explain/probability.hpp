// The probability of an effect over the time of the run that has it.
//
// The run is forked just before each event of its chain, and each fork continues with other random numbers. The share
// of forks in which the effect is as severe estimates its probability, given everything that had happened by then.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "sim/analysis/explain/chain.hpp"
#include "sim/analysis/explain/reruns.hpp"
#include "sim/support/stats/proportion.hpp"

namespace kraftsim::scenario {

struct ProbabilityPoint {
  Time at{};                     // 0: independent seeds
  measure::Proportion severe{};  // it has at least one trial
  std::uint64_t undecided = 0;   // trials that ended below the effect with a lower bound; they widen the interval
  measure::Estimate estimate{};  // with its 95 % interval
  std::string next_events{};     // between this point and the next one
  bool jumps = false;            // the next point differs significantly
};

struct Probability {
  std::int64_t threshold = 0;  // a trial is severe if the effect's quantity reaches it, or if a limit fails
  /// In order of time. Empty if no fork was run; otherwise the first point is at time 0.
  std::vector<ProbabilityPoint> points{};
};

/// `seeds` holds the reruns of the unchanged scenario so far. `forks`: at each time; none: within a budget. `error`
/// bounds the probability of any false jump.
[[nodiscard]] Probability probability_over_time(const Effect& effect, const std::vector<Step>& steps, Series seeds,
                                                std::optional<std::uint64_t> forks, double error, Reruns& reruns);

}  // namespace kraftsim::scenario
