// The parts of the impact table and the metrics that concern log recovery and replica catch-up.
// Like the rest of the table, they are derived from the measures alone.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "sim/measure/measures.hpp"

namespace kraftsim::measure {

/// The longest log recovery and the longest catch-up, or those that had not ended.
[[nodiscard]] std::vector<std::string> recovery_effects(const Measures& measures);
/// The largest loss of in-sync replicas during another broker's recovery, if there was one.
[[nodiscard]] std::vector<std::string> departure_effects(const Measures& measures);

/// The values of the metrics `log_recovery` and `catch_up`, and their lower bounds.
[[nodiscard]] std::optional<std::int64_t> log_recovery_time(const Measures& measures, std::size_t row);
[[nodiscard]] std::optional<std::int64_t> log_recovery_so_far(const Measures& measures, std::size_t row);
[[nodiscard]] std::optional<std::int64_t> catch_up_time(const Measures& measures, std::size_t row);
[[nodiscard]] std::optional<std::int64_t> catch_up_so_far(const Measures& measures, std::size_t row);

}  // namespace kraftsim::measure
