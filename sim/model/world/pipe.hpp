// Pipe: a resource that does one piece of work after another, such as a link of limited bandwidth.
// It keeps only the time at which it is free, so its queue costs no events.
#pragma once

#include <algorithm>
#include <cstdint>

#include "core/base/time.hpp"

namespace kraftsim::world {

/// Work is finished in the order in which it is added, and never before it is added.
///
/// A sampled write stands for records that really arrived during a `spread` before it. Its work may therefore use
/// that much of the time in which the pipe was idle, so that a queue forms only if the rate exceeds the capacity.
/// With a `weight` of 2 it uses up twice the idle time, so that delays begin when the pipe is half full.
class Pipe {
 public:
  /// Returns when the work is finished.
  kraft::Time add(kraft::Time at, kraft::Duration work, kraft::Duration spread = {}, std::int64_t weight = 1) {
    total_work_ += work * weight;
    idle_ += std::max(kraft::Duration{}, at - free_at_);
    if (spread > kraft::Duration{}) {
      idle_ = std::min(idle_, spread);
      const kraft::Duration done_earlier = std::min(idle_ / weight, work);
      idle_ -= done_earlier * weight;
      work -= done_earlier;
    }
    free_at_ = std::max(at, free_at_) + work;
    return free_at_;
  }
  /// The result that `add` would have.
  [[nodiscard]] kraft::Time would_finish(kraft::Time at, kraft::Duration work, kraft::Duration spread) const {
    return Pipe(*this).add(at, work, spread);
  }
  /// Discards the work that is queued.
  void clear(kraft::Time now) { free_at_ = std::min(free_at_, now); }
  /// All that was ever added, with its weights.
  [[nodiscard]] kraft::Duration total_work() const { return total_work_; }

 private:
  kraft::Duration total_work_{};
  kraft::Time free_at_{};
  kraft::Duration idle_{};
};

}  // namespace kraftsim::world
