// Lower bounds of metrics: which values were still growing when the run ended, and how far they had got. Each function
// is the `so_far` of some rows of the metrics table, and returns nothing for a value that is final.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>

#include "sim/observe/measure/measures.hpp"

namespace kraftsim::measure::so_far {

using Bound = std::optional<std::int64_t>;

/// The time from the fault to the end of the run, if the failover was still waiting for this phase.
[[nodiscard]] Bound phase(const Measures& measures, std::size_t failover, Phase phase);
[[nodiscard]] Bound election(const Measures& measures, std::size_t failover);
[[nodiscard]] Bound epochs(const Measures& measures, std::size_t failover);
[[nodiscard]] Bound split_votes(const Measures& measures, std::size_t failover);
[[nodiscard]] Bound heartbeats(const Measures& measures, std::size_t broker);
[[nodiscard]] Bound unfenced(const Measures& measures, std::size_t fencing);
[[nodiscard]] Bound propagation(const Measures& measures, std::size_t change);
[[nodiscard]] Bound operation(const Measures& measures, std::size_t operation);

// Metrics of a whole run. A bound of 0 means that the value measured so far is the lower bound.
[[nodiscard]] Bound controller(const Measures& measures, std::size_t run);
[[nodiscard]] Bound changes(const Measures& measures, std::size_t run);
[[nodiscard]] Bound partitions(const Measures& measures, std::size_t run);
/// An outage began so shortly before the end that reports cannot yet rule out a significant one.
[[nodiscard]] Bound recent_partitions(const Measures& measures, std::size_t run);
[[nodiscard]] Bound partitions_with_loss(const Measures& measures, std::size_t run);
[[nodiscard]] Bound acks_all(const Measures& measures, std::size_t run);
[[nodiscard]] Bound writing(const Measures& measures, std::size_t run);
[[nodiscard]] Bound reading(const Measures& measures, std::size_t run);
[[nodiscard]] Bound pending_writes(const Measures& measures, std::size_t client);
[[nodiscard]] Bound late_writes(const Measures& measures, std::size_t client);
[[nodiscard]] Bound consumer_lag(const Measures& measures, std::size_t client);
[[nodiscard]] Bound groups(const Measures& measures, std::size_t);
[[nodiscard]] Bound offset_commits(const Measures& measures, std::size_t);
[[nodiscard]] Bound reassignment(const Measures& measures, std::size_t);
[[nodiscard]] Bound records_lost(const Measures& measures, std::size_t run);
[[nodiscard]] Bound fencings(const Measures& measures, std::size_t run);
[[nodiscard]] Bound zookeeper_behind(const Measures& measures, std::size_t run);
[[nodiscard]] Bound log_recovery(const Measures& measures, std::size_t run);
[[nodiscard]] Bound catch_up(const Measures& measures, std::size_t run);
[[nodiscard]] Bound shutdown(const Measures& measures, std::size_t run);
[[nodiscard]] Bound ensemble_failover(const Measures& measures, std::size_t run);
[[nodiscard]] Bound zookeeper_write(const Measures& measures, std::size_t run);

}  // namespace kraftsim::measure::so_far
