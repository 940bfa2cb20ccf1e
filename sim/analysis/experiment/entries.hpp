// The values of a run for each `clients` entry. Entries are never pooled, because one application would then hide what
// happens to another. A value that names no entry is that of the worst entry, or for a count the sum of all.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/observe/measure/catalogue/metrics.hpp"

namespace kraftsim::report {

/// The samples of one metric, as Metric::samples and Metric::observed give them.
struct RunSamples {
  std::vector<std::int64_t> all{};
  std::vector<measure::Sample> observed{};
};

/// The names of the run's entries, in the order of the workload. None if its results were saved without them.
[[nodiscard]] std::vector<std::string> entry_names(const measure::Measures& measures);

/// If the metric has rows for each entry, those of `entry`. Without `entry`, the largest value of any entry at each
/// rank, so that each quantile is at least that of every entry.
[[nodiscard]] RunSamples samples_of(const measure::Metric& metric, const measure::Measures& measures,
                                    std::string_view entry = {});

/// Calls `each` for every entry, with measures in which the clients' metrics that have one value per run cover only
/// that entry.
void for_each_entry(const measure::Measures& measures,
                    const std::function<void(const std::string& entry, const measure::Measures& narrowed)>& each);

/// "produce latency of clients:orders", or only `subject` without an entry.
[[nodiscard]] std::string of_entry(std::string_view subject, std::string_view entry);

}  // namespace kraftsim::report
