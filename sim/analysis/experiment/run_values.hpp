// One run, reduced to the values that comparisons and the HTML report of a sweep use.
// Python keeps these with the tables of a sweep, so both front ends compute their results from the same input.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "sim/observe/measure/catalogue/metrics.hpp"
#include "sim/observe/narrative/impact.hpp"
#include "sim/run/run.hpp"
#include "sim/support/stats/paired.hpp"

namespace kraftsim::report {

/// The means of one metric's samples in one run. A mean is absent if it has no sample.
struct MetricMeans {
  std::optional<measure::RunValue> observed;  // Metric::observed
  std::optional<measure::RunValue> compared;  // compared_samples()
  std::optional<double> recorded;             // Metric::compared, which has no lower bounds

  friend bool operator==(const MetricMeans&, const MetricMeans&) = default;
};

/// Those of one `clients` entry (entries.hpp).
struct EntryMeans {
  const measure::Metric* metric = nullptr;
  std::string entry;
  MetricMeans means;

  friend bool operator==(const EntryMeans&, const EntryMeans&) = default;
};

struct RunValues {
  std::uint64_t seed = 0;
  std::optional<std::string> failure;  // the invariant or verdict and its detail, unless the run passed
  std::optional<measure::DataLoss> data_loss;
  std::int64_t failovers = 0;
  bool ends_in_failover = false;
  std::int64_t live_brokers_fenced = 0;  // they were paused, isolated or slow
  std::vector<MetricMeans> metrics;      // in the order of measure::metrics()
  std::vector<EntryMeans> entries;       // only those that have a value, in the order of the workload

  /// Of one entry, or of the whole run if `entry` is empty.
  [[nodiscard]] const MetricMeans& of(const measure::Metric& metric, std::string_view entry = {}) const;
};

[[nodiscard]] RunValues run_values(const scenario::RunResult& run);

/// The samples of a run that variants are compared by: Metric::compared, with lower bounds.
[[nodiscard]] std::vector<measure::Sample> compared_samples(const measure::Measures& measures,
                                                            const measure::Metric& metric, std::string_view entry = {});

/// Calls `each(a, b)` for the two runs of every seed that both lists have. Both are sorted by seed.
template <class Each> void for_each_pair(std::span<const RunValues> a, std::span<const RunValues> b, Each each) {
  auto other = b.begin();
  for (const RunValues& run : a) {
    while (other != b.end() && other->seed < run.seed) ++other;
    if (other != b.end() && other->seed == run.seed) each(run, *other);
  }
}

/// Pairs `value(run)` for the seeds in which both runs have one.
template <class Value>
[[nodiscard]] measure::Pairs pairs_by(std::span<const RunValues> a, std::span<const RunValues> b, Value value) {
  measure::Pairs pairs;
  for_each_pair(a, b, [&](const RunValues& first, const RunValues& second) {
    const std::optional<measure::RunValue> of_first = value(first);
    const std::optional<measure::RunValue> of_second = value(second);
    if (of_first && of_second) pairs.add(*of_first, *of_second);
  });
  return pairs;
}

}  // namespace kraftsim::report
