// A swarm as the sum of its parts. Threads, shards, executors and resumed files all deliver parts, in any order, and
// the sum does not depend on how the seeds were divided.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <vector>

#include "sim/swarm/swarm.hpp"

namespace kraftsim::scenario {

/// Positions in a list of seeds, from `first` up to, but not including, `end`.
struct SeedPositions {
  std::uint64_t first = 0;
  std::uint64_t end = 0;

  [[nodiscard]] std::uint64_t count() const { return end - first; }
};

/// One run for each of these seeds. In a swarm that stops at its first failure, only the last run can be one.
struct SwarmPart {
  SeedPositions positions;
  SwarmResult result;
};

/// The parts of one swarm that are complete. They do not overlap, and adjacent ones are joined. With `stop_at_first`,
/// no part follows a failure.
class SwarmParts {
 public:
  /// `empty` is from empty_swarm_result().
  SwarmParts(SeedList seeds, SwarmResult empty, bool stop_at_first);

  /// Ignores a part whose seeds it has already. Throws std::invalid_argument if it has only some of them, or if the
  /// part is not of this swarm.
  void add(SwarmPart part);
  /// Removes and returns all parts.
  [[nodiscard]] std::vector<SwarmPart> take();

  [[nodiscard]] const SeedList& seeds() const { return seeds_; }
  [[nodiscard]] bool stops_at_first() const { return stop_at_first_; }
  /// The position after the last seed that counts.
  [[nodiscard]] std::uint64_t end() const { return end_; }
  /// Those of `wanted` that count and have no run, in order.
  [[nodiscard]] std::vector<SeedPositions> missing(SeedPositions wanted) const;
  [[nodiscard]] const std::map<std::uint64_t, SwarmPart>& by_position() const { return parts_; }
  [[nodiscard]] SwarmResult sum() const;

 private:
  SeedList seeds_;
  SwarmResult empty_;
  bool stop_at_first_;
  std::uint64_t end_;
  std::map<std::uint64_t, SwarmPart> parts_;  // by their first position
};

/// Runs the seeds of `wanted` that are missing, adds them to `parts`, and returns the sum of all parts. `options` are
/// those of the swarm. `on_run` receives each run when it has ended, from one thread at a time.
[[nodiscard]] SwarmResult run_missing(SwarmParts& parts, SeedPositions wanted, int jobs, const SwarmOptions& options,
                                      const std::function<void(const SwarmPart&)>& on_run);

}  // namespace kraftsim::scenario
