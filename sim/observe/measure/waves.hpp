// Waves: partition outages grouped by when they began, so that a count and a duration are reported together only if
// they describe the same partitions.
#pragma once

#include <chrono>
#include <cstdint>
#include <vector>

#include "core/base/time.hpp"

namespace kraftsim::measure {

using kraft::Duration;
using kraft::Time;

inline constexpr Duration kNoticed = std::chrono::milliseconds(200);  // shorter is a hiccup

/// Partitions that were unavailable for the same interval.
struct PartitionWait {
  Time from{};
  Time to{};
  std::int64_t partitions = 1;
  bool over = true;            // false: `to` is the end of the run
  std::int32_t partition = 0;  // of a client's wait: its index among the partitions that clients use
  [[nodiscard]] Duration length() const { return to - from; }
};

/// Waits that began within a second, or a trickle of later ones that follow such a group without a pause.
struct Wave {
  std::vector<PartitionWait> waits;  // ordered by start; never empty

  [[nodiscard]] Time from() const { return waits.front().from; }
  [[nodiscard]] Time last_start() const { return waits.back().from; }
  [[nodiscard]] bool is_trickle() const;
  [[nodiscard]] bool is_over() const;
  [[nodiscard]] const PartitionWait& longest() const;
  /// Half of the partitions waited for at most this long.
  [[nodiscard]] Duration median() const;

  struct Peak {
    Time at{};
    std::int64_t partitions = 0;
  };
  /// The largest number of partitions that waited at the same time.
  [[nodiscard]] Peak peak() const;
};

/// Waits shorter than kNoticed are left out.
[[nodiscard]] std::vector<Wave> waves_of(std::vector<PartitionWait> waits);

}  // namespace kraftsim::measure
