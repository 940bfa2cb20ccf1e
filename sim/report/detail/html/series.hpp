// Time series for the charts of an HTML report. Ordinary runs do not pay for them: the run is repeated with sampling,
// and its series are used only if it reproduces the digest. The number of points is bounded.
#pragma once

#include <cstdint>
#include <span>
#include <vector>

#include "sim/observe/measure/waves.hpp"
#include "sim/scenario/scenario.hpp"
#include "sim/support/document.hpp"

namespace kraftsim::report {

/// A count that holds from `at_ns` until the next step.
struct Step {
  std::int64_t at_ns = 0;
  std::int64_t value = 0;
  friend bool operator==(const Step&, const Step&) = default;
};
/// The number of partitions that wait, from time `zero` on. Waits that had not ended never step down.
[[nodiscard]] std::vector<Step> waiting_partitions(std::span<const measure::PartitionWait> waits, kraft::Time zero);
/// Keeps the peak and the last step of each of `buckets` equal intervals, if there are more steps than that would give.
[[nodiscard]] std::vector<Step> downsample(std::vector<Step> steps, std::int64_t buckets);

/// `run`: one of the "runs" of run_json. Returns null if the run was cut short without a violation, or
/// cannot be reproduced. Otherwise an object with these members, each null if the scenario does not simulate it:
///   "commit_latency":   {"bucket_ns", "points": [[at_ns, median_ns, max_ns, batches]]}
///   "produce_latency", "end_to_end_latency":
///                       {"bucket_ns", "points": [[at_ns, mean_ns, max_ns, records]], "failed": [[from_ns, to_ns]]}
///   "offline":          {"points": [[at_ns, count]]}
///   "unwritable":       {"points": [[at_ns, count]], "of": the partitions that producers use}
///   "under_replicated": {"points": [[at_ns, count, or null if no broker runs]], "every_ns"}
[[nodiscard]] scenario::Document time_series(const scenario::Scenario& scenario, std::uint64_t seed,
                                             const scenario::Document& run);

}  // namespace kraftsim::report
