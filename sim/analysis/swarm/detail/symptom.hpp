// Symptoms: the entries of the event narrative that show harm, their intervals, and the metrics that measure them.
// `explain` and `shrink` both use these to recognise the same outage in another run.
#pragma once

#include <optional>
#include <string_view>

#include "sim/observe/measure/measures.hpp"

namespace kraftsim::scenario {

/// The entry with `at` at the start of its duration, which lies within the run. The narrative lists some at their end.
[[nodiscard]] measure::Entry as_interval(measure::Entry entry, const measure::Measures& measures);
/// The end of an entry that `as_interval` returned.
[[nodiscard]] kraft::Time end_of(const measure::Entry& interval);

/// The longest entry of the kind that the metric measures, as an interval. None if there is no such kind or entry.
[[nodiscard]] std::optional<measure::Entry> symptom_of(std::string_view metric, const measure::Measures& measures);

}  // namespace kraftsim::scenario
