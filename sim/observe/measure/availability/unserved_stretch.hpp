// The periods in which partitions had no available leader, so that clients could neither read nor write them.
// The timeline and the charts use these; Measures keeps only a summary.
#pragma once

#include <algorithm>
#include <cstdint>
#include <iterator>
#include <utility>
#include <vector>

#include "sim/observe/measure/waves.hpp"

namespace kraftsim::measure {

struct UnservedStretch {
  Time from{};
  Time to{};
  std::int64_t most = 0;  // partitions at one time
  Duration longest{};     // wait of one partition
  bool over = true;       // false: `to` is the end of the run
  std::vector<PartitionWait> waits{};
  std::vector<std::pair<Time, std::int64_t>> totals{};  // partitions in the cluster, from each time on

  [[nodiscard]] std::int64_t total_at(Time at) const {
    const auto later = std::ranges::upper_bound(totals, at, {}, &std::pair<Time, std::int64_t>::first);
    return (later == totals.begin() ? later : std::prev(later))->second;
  }
};

}  // namespace kraftsim::measure
