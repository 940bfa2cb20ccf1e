// Selects the entries of a long timeline that a text report shows.
// The scenario's faults and the changes of controller come first, so that no effect displaces them.
#pragma once

#include <cstdint>
#include <optional>
#include <tuple>
#include <vector>

#include "sim/observe/measure/entry.hpp"

namespace kraftsim::report {

/// Entries of one series repeat each other. They have the same kind, clients and fault of the scenario.
using Series = std::tuple<measure::Kind, std::optional<std::int32_t>, std::optional<std::size_t>, bool>;
[[nodiscard]] Series series_of(const std::vector<measure::Entry>& story, const measure::Entry& entry);

/// Whether each entry is shown. Up to twelve faults, twelve new controllers and the steps of a migration or a rolling
/// restart always are. Twelve further lines go to the longest and most severe effects, and to their causes.
[[nodiscard]] std::vector<bool> select_entries(const std::vector<measure::Entry>& story);

}  // namespace kraftsim::report
