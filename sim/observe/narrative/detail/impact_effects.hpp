// The clauses of the impact table that concern recovery, disks, supervision and upgrades.
// Each function returns nothing if the run had no such effect.
#pragma once

#include "sim/observe/narrative/impact.hpp"

namespace kraftsim::measure {

/// The longest log recovery and the longest catch-up, or those that had not ended.
[[nodiscard]] std::vector<std::string> recovery_effects(const Measures& measures);
/// The largest loss of in-sync replicas during another broker's recovery.
[[nodiscard]] std::vector<std::string> departure_effects(const Measures& measures);
[[nodiscard]] std::vector<std::string> blocked_append_effects(const Measures& measures);
[[nodiscard]] std::vector<std::string> supervision_effects(const Measures& measures);
[[nodiscard]] std::vector<std::string> upgrade_effects(const Measures& measures);

// ---- disk_effects.cpp ----
[[nodiscard]] std::vector<std::string> full_disk_effects(const Measures& measures);
/// None if no disk has a capacity.
[[nodiscard]] std::optional<ImpactRow> metadata_disk_row(const Measures& measures);

}  // namespace kraftsim::measure
