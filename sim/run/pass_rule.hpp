// The rule by which a sweep, a comparison, a swarm or an exploration passes. Each of them only collects evidence.
//
// A search fails if a run failed. It passes if no run is missing, nothing about the search as a whole is undecided, and
// the inconclusive runs are at most the tolerated fraction of all runs. Otherwise it is inconclusive.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "sim/run/verdict.hpp"

namespace kraftsim::scenario {

/// Why a search stopped.
enum class Ending : std::uint8_t {
  kComplete,
  kShardComplete,
  kFirstFailure,  // --fail-fast
  kBudget,
  kInterrupted,
  kEngineError,
  kPartsMissing,  // of a merge
};
/// Whether runs that were asked for have no result.
[[nodiscard]] constexpr bool lacks_runs(Ending ending) { return ending >= Ending::kBudget; }

/// The number of inconclusive runs for each reason. A reason that concerns the search as a whole has 0.
using Doubts = std::map<InconclusiveReason, std::uint64_t>;

/// What the runs of one configuration have shown.
struct Evidence {
  std::uint64_t passed = 0;
  std::uint64_t failed = 0;  // runs, limits and expectations over the sweep; without the known bugs that are allowed
  Doubts doubts{};
  /// The scenarios are random, so only the user's own property can leave the search undecided.
  bool has_generated_scenarios = false;
};

/// What the user and the course of a search add to its evidence.
struct PassRule {
  double max_inconclusive = 0;  // a fraction of the runs, from 0 to 1
  Ending ending = Ending::kComplete;
};

/// A passing conclusion has no reasons, and an inconclusive one has at least one.
struct Conclusion {
  Verdict verdict = Verdict::kHeld;
  Doubts reasons{};
  std::uint64_t tolerated = 0;  // inconclusive runs within PassRule::max_inconclusive

  /// Makes this the conclusion of a search that includes another configuration.
  void add(const Conclusion& other);
  /// One for each reason, and one for the tolerated runs: "Inconclusive in 9 runs: ...".
  [[nodiscard]] std::vector<std::string> sentences() const;
};

[[nodiscard]] Conclusion conclude(const Evidence& evidence, const PassRule& rule);

}  // namespace kraftsim::scenario
