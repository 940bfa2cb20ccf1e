// Counts a node's timer events from the first of each window.
#include "sim/check/raft/no_busy_loop.hpp"

namespace kraftsim::check {

Broken NoBusyLoop::check(const Step& step) {
  if (step.busy_loop) return failure("n", step.after->id, " polls without waiting as ", step.after->role);
  if (!step.timer && !step.other_timer) return {};
  Run& run = runs_[step.index];
  if (step.now - run.since > kWindow) run = Run{step.now, 0};
  if (++run.fired < kLimit + static_cast<int>(step.nodes.size())) return {};
  return failure("n", step.after->id, "'s timer fired ", run.fired, " times since ", run.since);
}

}  // namespace kraftsim::check
