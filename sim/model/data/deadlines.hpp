// Deadlines: one time for each partition of a client, and the earliest of them without a scan for each response.
// It does not know what is due.
#pragma once

#include <algorithm>
#include <cstddef>
#include <utility>
#include <vector>

#include "core/base/time.hpp"

namespace kraftsim::data {

/// Partitions that are written together have the same deadline, so the earliest is searched again only when the last
/// of them has changed. No time is before `earliest_`, and exactly `holders_` are equal to it.
class Deadlines {
 public:
  explicit Deadlines(std::size_t size) : times_(size, kraft::kNever), holders_(size) {}

  [[nodiscard]] kraft::Time at(std::size_t index) const { return times_[index]; }
  void set(std::size_t index, kraft::Time time) {
    if (std::exchange(times_[index], time) == earliest_) --holders_;
    count(time);
  }
  /// kNever if there is none.
  [[nodiscard]] kraft::Time earliest() const {
    if (holders_ > 0) return earliest_;
    earliest_ = kraft::kNever;
    for (const kraft::Time time : times_) count(time);
    return earliest_;
  }

 private:
  void count(kraft::Time time) const {
    if (time < earliest_) holders_ = 0;
    earliest_ = std::min(earliest_, time);
    if (time == earliest_) ++holders_;
  }

  std::vector<kraft::Time> times_;
  mutable kraft::Time earliest_ = kraft::kNever;
  mutable std::size_t holders_;
};

}  // namespace kraftsim::data
