// Simulates one schedule under one seed, until the cluster has recovered or a limit is reached.
// The run's length is known only afterwards; the overrides of the result state it, so they repeat the run exactly.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <utility>
#include <vector>

#include "sim/analysis/assess/schedule.hpp"
#include "sim/run/failure_end.hpp"
#include "sim/run/pending.hpp"
#include "sim/run/run.hpp"
#include "sim/run/warm_up_cache.hpp"

namespace kraftsim::assess {

/// Facts that a RunResult does not have as numbers.
struct Witnessed {
  std::int64_t lost_records = 0;  // acknowledged with acks=all
  std::int64_t lost_acks_1_records = 0;
  std::int64_t failed_records = 0;
  /// The periods in which a partition lacked a leader or a full ISR, in order. The last may end at kNever.
  std::vector<std::pair<Time, Time>> degraded{};
  bool appends_blocked = false;        // a broker's page cache filled
  Duration log_recovery{};             // the longest that a broker needed after an unclean shutdown
  std::optional<Time> recovered_at{};  // since time 0: every node serves and every ISR is full, from then on
};

struct Simulated {
  scenario::RunResult result{};
  Overrides overrides{};
  Duration faults_end{};  // since time 0
  Witnessed witnessed{};
  std::optional<scenario::FailureEnd> failure_end{};  // of the first failure; none for a rolling restart
  std::vector<scenario::Pending> pending{};           // when the run ended

  /// The controllers that ran as observers at the end.
  [[nodiscard]] std::vector<NodeId> lost_voters() const;
};

struct SimulationHooks {
  std::function<bool()> keep_going{};
  /// Called at kFailureStart, unless the run ends earlier. Meant for the run without failures.
  std::function<void(const cluster::ControlPlane&)> at_failure_start{};
};

/// None if `keep_going` returned false.
[[nodiscard]] std::optional<Simulated> simulate(const Subject& subject, const Timing& timing, const Schedule& schedule,
                                                std::uint64_t seed, scenario::WarmUpCache& warm_ups,
                                                const SimulationHooks& hooks);

}  // namespace kraftsim::assess
