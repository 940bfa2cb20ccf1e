// ProvisionalAnswer: the latest answer of an analysis that has not ended, and when to show it.
// Like a deadline, it never affects a run.
#pragma once

#include <algorithm>
#include <chrono>
#include <mutex>
#include <optional>
#include <string>
#include <utility>

#include "sim/support/threads.hpp"

namespace kraftsim::scenario {

/// Answers appear at growing intervals from its construction on, and none twice in a row. Any thread may use it.
class ProvisionalAnswer {
 public:
  /// It replaces one that has not been shown. An empty text is no answer.
  void offer(std::string text) {
    const std::scoped_lock lock(mutex_);
    if (text.empty() || text == latest_) return;
    latest_ = std::move(text);
    is_new_ = true;
  }

  /// Whether a new answer is worth computing. The next one is not until an interval has passed.
  [[nodiscard]] bool is_wanted() {
    const std::scoped_lock lock(mutex_);
    const Clock::time_point now = Clock::now();
    if (now < wanted_at_) return false;
    wanted_at_ = after(now);
    return true;
  }

  /// The line to show, if there is a new one and its time has come.
  [[nodiscard]] std::optional<std::string> take() {
    const std::scoped_lock lock(mutex_);
    if (!is_new_ || Clock::now() < due_) return std::nullopt;
    is_new_ = false;
    due_ = wanted_at_ = after(Clock::now());
    return "so far: " + latest_;
  }

 private:
  using Clock = std::chrono::steady_clock;  // tidy: allow(wall-clock) because it only decides when to print
  static constexpr std::chrono::seconds kFirstAfter{2};
  static constexpr std::chrono::seconds kLongestInterval{30};

  [[nodiscard]] Clock::time_point after(Clock::time_point time) const {
    return time + std::min<Clock::duration>(time - began_, kLongestInterval);
  }

  Mutex mutex_;
  Clock::time_point began_ = Clock::now();
  Clock::time_point due_ = began_ + kFirstAfter;
  Clock::time_point wanted_at_ = due_;
  std::string latest_;
  bool is_new_ = false;
};

}  // namespace kraftsim::scenario
