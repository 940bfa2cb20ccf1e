// Deadline: the end of a time budget, such as that of --for.
// It only decides when an analysis stops, and never affects a run.
#pragma once

#include <algorithm>
#include <chrono>
#include <optional>

#include "core/base/time.hpp"

namespace kraftsim::scenario {

/// The budget begins when it is constructed. Without one, it never passes.
class Deadline {
 public:
  explicit Deadline(std::optional<kraft::Duration> budget = std::nullopt) : budget_(budget) {}

  /// Never negative.
  [[nodiscard]] std::optional<kraft::Duration> time_left() const {
    return budget_.transform([this](kraft::Duration budget) {
      return std::max(kraft::Duration{}, budget - std::chrono::duration_cast<kraft::Duration>(Clock::now() - began_));
    });
  }
  [[nodiscard]] bool has_passed() const { return time_left() == kraft::Duration{}; }

 private:
  using Clock = std::chrono::steady_clock;  // tidy: allow(wall-clock) because it only decides when to stop

  std::optional<kraft::Duration> budget_;
  Clock::time_point began_ = Clock::now();
};

}  // namespace kraftsim::scenario
