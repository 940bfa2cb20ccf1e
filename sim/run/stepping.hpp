// Advances a run for an analysis, to a given time or until its cluster has settled.
// Ctrl-C and a time budget can stop it on every engine.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <vector>

#include "sim/run/runner.hpp"

namespace kraftsim::scenario {

/// False ends the work. It may be empty, and may be called from several threads.
using KeepGoing = std::function<bool()>;

/// Processes every event before `at`, or until the run is over, and calls `after_event` for each. `at` counts from
/// time 0, so the warm-up is included. Returns false if it is stopped.
template <class Observer>
[[nodiscard]] bool run_before(Run& run, Time at, const KeepGoing& keep_going, Observer after_event) {
  constexpr std::uint64_t kEventsPerPoll = 256;  // few enough for the Kafka engine, whose events are the slowest
  while (true) {
    const std::optional<Time> zero = run.began();
    if (!run.step_until(zero && at != kraft::kNever ? *zero + at.time_since_epoch() - Duration(1) : kraft::kNever))
      return true;
    after_event();
    if (run.plane().world().events() % kEventsPerPoll == 0 && keep_going && !keep_going()) return false;
  }
}
[[nodiscard]] bool run_before(Run& run, Time at, const KeepGoing& keep_going);
/// The same, including the events at this time.
[[nodiscard]] bool run_to(Run& run, Duration time, const KeepGoing& keep_going);

/// When an analysis looks for a settled cluster. The times count from time 0, and the run must last beyond `limit`.
struct SettleRule {
  Duration earliest{};
  Duration limit{};
  bool awaits_missing_nodes = true;  // those that are down or have left the voters, which a scenario may intend
};

/// The time at which a run has settled, ended or reached the limit.
struct Settling {
  Duration at{};
  std::vector<Pending> pending{};  // only at the limit
};

/// None if it is stopped.
[[nodiscard]] std::optional<Settling> run_until_settled(Run& run, const SettleRule& rule, const KeepGoing& keep_going);

}  // namespace kraftsim::scenario
