// NoBusyLoop: no node is woken by its own timer again and again with next to no time passing, which is what it takes to
// be woken (KAFKA-17751, KAFKA-19605: a deadline that nobody resets makes the poll time-out zero for ever).
#pragma once

#include <chrono>

#include "sim/check/view.hpp"

namespace kraftsim::check {

class NoBusyLoop {
 public:
  static constexpr Card kCard{"NoBusyLoop", "A node's timers do not fire repeatedly while almost no time passes.",
                              "KAFKA-17751; KAFKA-19605", kDelta, assumes::kNothing};
  static constexpr Facets kLooksAt = about::kTimer | about::kIncident;
  /// Within `kWindow`, besides one for each node: fetches that wait may all be due at once.
  static constexpr int kLimit = 16;
  static constexpr kraft::Duration kWindow = std::chrono::milliseconds(1);

  [[nodiscard, gnu::always_inline]] Broken check(const Step& step) {
    if (step.busy_loop != nullptr) {
      return failure("n", step.after->id, " polls without waiting as ", step.after->role,
                     step.busy_loop->empty() ? "" : ", because of the expired ", *step.busy_loop);
    }
    if (!step.timer && !step.other_timer) return {};
    Run& run = runs_[step.index];
    if (step.now - run.since > kWindow) run = Run{step.now, 0};
    if (++run.fired < kLimit + static_cast<int>(step.nodes.size())) return {};
    return failure("n", step.after->id, "'s timer fired ", run.fired, " times since ", run.since);
  }

 private:
  struct Run {
    Time since{};
    int fired = 0;
  };
  PerNode<Run> runs_;
};

}  // namespace kraftsim::check
