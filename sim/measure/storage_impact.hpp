// The parts of the impact table that concern disks: blocked appends, and the usage of metadata disks.
// Like the rest of the table, they are derived from the measures alone.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "sim/measure/impact.hpp"

namespace kraftsim::measure {

/// One clause if a broker's appends blocked, else none.
[[nodiscard]] std::vector<std::string> blocked_append_effects(const Measures& measures);
/// One clause if a metadata disk filled, else none.
[[nodiscard]] std::vector<std::string> full_disk_effects(const Measures& measures);
/// None if no disk has a capacity.
[[nodiscard]] std::optional<ImpactRow> metadata_disk_row(const Measures& measures);

/// The values of the metrics `metadata_disk_peak_bytes` and `metadata_disk_time_to_full`.
[[nodiscard]] std::optional<std::int64_t> metadata_disk_peak(const Measures& measures, std::size_t row);
[[nodiscard]] std::optional<std::int64_t> metadata_disk_time_to_full(const Measures& measures, std::size_t row);

}  // namespace kraftsim::measure
