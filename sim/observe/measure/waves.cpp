// Topics that are created during an outage add a few partitions at a time. They form one trickle, not a wave each.
#include "sim/observe/measure/waves.hpp"

#include <algorithm>
#include <utility>

namespace kraftsim::measure {
namespace {

constexpr Duration kWaveWidth = std::chrono::seconds(1);
constexpr Duration kTricklePause = std::chrono::seconds(2);

}  // namespace

bool Wave::is_trickle() const { return last_start() - from() > kWaveWidth; }

bool Wave::is_over() const { return std::ranges::all_of(waits, &PartitionWait::over); }

const PartitionWait& Wave::longest() const { return *std::ranges::max_element(waits, {}, &PartitionWait::length); }

Duration Wave::median() const {
  std::vector<PartitionWait> sorted = waits;
  std::ranges::stable_sort(sorted, {}, &PartitionWait::length);
  std::int64_t all = 0;
  for (const PartitionWait& wait : sorted) all += wait.partitions;
  std::int64_t shorter = 0;
  for (const PartitionWait& wait : sorted) {
    shorter += wait.partitions;
    if (2 * shorter >= all) return wait.length();
  }
  return {};
}

Wave::Peak Wave::peak() const {
  std::vector<std::pair<Time, std::int64_t>> changes;  // at equal times, recoveries sort first
  for (const PartitionWait& wait : waits) {
    changes.emplace_back(wait.from, wait.partitions);
    changes.emplace_back(wait.to, -wait.partitions);
  }
  std::ranges::sort(changes);
  Peak peak;
  std::int64_t waiting = 0;
  for (const auto& [at, more] : changes) {
    waiting += more;
    if (waiting > peak.partitions) peak = {.at = at, .partitions = waiting};
  }
  return peak;
}

std::vector<Wave> waves_of(std::vector<PartitionWait> waits) {
  std::erase_if(waits, [](const PartitionWait& wait) { return wait.length() < kNoticed; });
  std::ranges::stable_sort(waits, {}, &PartitionWait::from);
  std::vector<Wave> waves;
  bool trickles = false;  // the last wave followed its predecessor without a pause
  for (const PartitionWait& wait : waits) {
    const bool follows = !waves.empty() && wait.from - waves.back().last_start() <= kTricklePause;
    if (!follows || (!trickles && wait.from - waves.back().from() > kWaveWidth)) {
      waves.emplace_back();
      trickles = follows;
    }
    waves.back().waits.push_back(wait);
  }
  return waves;
}

}  // namespace kraftsim::measure
