// The forecast describes the disk that is closest to filling.
#include "sim/observe/measure/metadata_disk.hpp"

#include <algorithm>
#include <tuple>

#include "core/base/check.hpp"

namespace kraftsim::measure {

using cluster::DiskUsage;

const DiskUsage& most_urgent_disk(const std::vector<DiskUsage>& disks) {
  ENSURE(!disks.empty(), "a disk has a capacity");
  return *std::ranges::min_element(disks, {}, [](const DiskUsage& disk) {
    return std::tuple(disk.full_after.value_or(Duration::max()),
                      disk.capacity - disk.bounded_at.value_or(disk.peak_bytes));
  });
}

std::optional<std::int64_t> metadata_disk_peak(const Measures& measures, std::size_t /*row*/) {
  if (measures.disks.empty()) return std::nullopt;
  return std::ranges::max(measures.disks, {}, &DiskUsage::peak_bytes).peak_bytes;
}

std::optional<std::int64_t> metadata_disk_time_to_full(const Measures& measures, std::size_t /*row*/) {
  if (measures.disks.empty()) return std::nullopt;
  if (std::ranges::any_of(measures.disks, &DiskUsage::filled)) return 0;
  const DiskUsage& disk = most_urgent_disk(measures.disks);
  return disk.full_after ? std::optional(disk.full_after->count()) : std::nullopt;
}

}  // namespace kraftsim::measure
