// The metrics of metadata disks that have a capacity.
// sim/observe/narrative/disk_effects.cpp describes them in the impact table.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "sim/observe/measure/measures.hpp"

namespace kraftsim::measure {

/// The disk that will fill first, or else the one with the least free space. `disks` must not be empty.
[[nodiscard]] const cluster::DiskUsage& most_urgent_disk(const std::vector<cluster::DiskUsage>& disks);

/// The values of the metrics `metadata_disk_peak_bytes` and `metadata_disk_time_to_full`.
[[nodiscard]] std::optional<std::int64_t> metadata_disk_peak(const Measures& measures, std::size_t row);
[[nodiscard]] std::optional<std::int64_t> metadata_disk_time_to_full(const Measures& measures, std::size_t row);

}  // namespace kraftsim::measure
