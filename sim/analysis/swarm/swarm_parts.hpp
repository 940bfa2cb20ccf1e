// A swarm as the sum of its parts (parts.hpp). A position is that of a seed in the list of seeds,
// and has one run.
#pragma once

#include <cstdint>
#include <functional>

#include "sim/analysis/swarm/parts.hpp"
#include "sim/analysis/swarm/swarm.hpp"

namespace kraftsim::scenario {

using SwarmPart = Part<SwarmResult>;

/// With `stop_at_first`, no part follows a failure.
class SwarmParts : public PartList<SwarmResult> {
 public:
  /// `empty` is from empty_swarm_result().
  SwarmParts(SeedList seeds, SwarmResult empty, bool stop_at_first);

  /// Ignores a part whose seeds it has already. Throws std::invalid_argument if it has only some of them, or if the
  /// part is not of this swarm.
  void add(SwarmPart part);

  [[nodiscard]] const SeedList& seeds() const { return seeds_; }
  [[nodiscard]] bool stops_at_first() const { return stop_at_first_; }

 private:
  SeedList seeds_;
  bool stop_at_first_;
};

/// Runs the seeds of `wanted` that are missing, adds them to `parts`, and returns the sum of all parts. `options` are
/// those of the swarm. `on_run` receives each run when it has ended, from one thread at a time.
[[nodiscard]] SwarmResult run_missing(SwarmParts& parts, Positions wanted, int jobs, const SwarmOptions& options,
                                      const std::function<void(const SwarmPart&)>& on_run);

}  // namespace kraftsim::scenario
