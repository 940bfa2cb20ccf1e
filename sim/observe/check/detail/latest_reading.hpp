// An upper bound on every reading of a node's clock so far, for invariants that do not see each of its steps.
// Kafka's timers keep their latest reading, so a timer that is restarted after the clock was set back starts from it.
#pragma once

#include <algorithm>

#include "sim/observe/check/view.hpp"

namespace kraftsim::check {

/// Never decreases, and is never behind the step's local time.
class LatestReading {
 public:
  LatestReading() = default;
  explicit LatestReading(const Step& step) : latest_(step.local), offset_(step.local + step.skipped - step.now) {}

  /// The clock may have kept its previous offset until just before this step.
  Time observe(const Step& step) {
    latest_ = std::max({latest_, step.local, step.now - step.skipped + offset_});
    offset_ = step.local + step.skipped - step.now;
    return latest_;
  }

 private:
  Time latest_{};
  kraft::Duration offset_{};
};

/// Whether the Raft thread has just handled its timer and waits again. It has then done everything that was due,
/// however long a pause, a disk or a backlog had delayed it.
[[nodiscard]] inline bool has_served_timers(const Step& step) { return step.timer && !step.after->writing; }

}  // namespace kraftsim::check
