// Decides when periodic work is overdue, without blaming a thread that was paused or busy.
// It counts the occasions on which the thread was idle, instead of measuring elapsed time.
#pragma once

#include <chrono>

#include "core/base/time.hpp"

namespace kraftsim::check {

/// A thread that is idle twice, more than a period apart, has run its periodic task in between. A task that needs
/// several runs may have been interrupted by a pause, so it gets another period while its next run is imminent.
class Overdue {
 public:
  /// To be called when the thread is idle and the work is pending. True once it is overdue.
  [[nodiscard]] bool observe(kraft::Time now, kraft::Duration period, kraft::Time wake_at) {
    constexpr std::chrono::milliseconds kBetweenRuns(11);  // PeriodicTask.DEFAULT_IMMEDIATE_PERIOD_NS, rounded up
    if (observations_ == 0 || now - last_ > period) {
      last_ = now;
      ++observations_;
    }
    return observations_ >= (wake_at - now > kBetweenRuns ? 2 : 3);
  }
  void reset() { observations_ = 0; }

 private:
  kraft::Time last_{};
  int observations_ = 0;
};

}  // namespace kraftsim::check
