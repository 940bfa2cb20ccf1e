// The rule that the length of a generated failure never decides a pass, for `explore`, `swarm` and `assess`.
//
// The run is measured just before the failure ends. A value that is still growing then lasts "until the failure ends",
// and cannot meet a limit. The failure is repeated with a greater length, until the cluster ends the outage by itself
// or the limit is exceeded.
#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "sim/observe/measure/catalogue/metrics.hpp"
#include "sim/run/run.hpp"
#include "sim/scenario/scenario.hpp"

namespace kraftsim::scenario {

class Run;

/// No failure is lengthened once it lasts this long.
inline constexpr Duration kLongestFailure = std::chrono::hours(1);

/// What a run has shown up to the last instant of a failure.
class FailureEnd {
 public:
  /// `run` has begun, and has been advanced to that instant.
  FailureEnd(const Run& run, const Scenario& scenario);

  [[nodiscard]] const measure::Measures& measures() const { return measures_; }
  /// The value of the metric is still growing.
  [[nodiscard]] bool is_open(const measure::Metric& metric) const;
  /// An outage of any kind is in progress. What it leads to, such as a smaller ISR or an alert, is still to come.
  [[nodiscard]] bool has_outage() const;
  /// The limit has not been exceeded, but would be if the present state lasted.
  [[nodiscard]] bool threatens(const Expectation& limit) const;
  /// The limit is on a count or a total, which is larger than at the end of a shorter failure, or than 0 without one.
  /// A failure that causes one short outage after another shows only in this way. `whole` is of the whole run.
  [[nodiscard]] bool accumulates(const Expectation& limit, const FailureEnd* shorter,
                                 const measure::Measures& whole) const;

  /// Makes the outages that are in progress lower bounds in the measures of the whole run.
  void reopen_outages(measure::Measures& whole) const;

 private:
  measure::Measures measures_;
  Duration jmx_period_;
  std::vector<measure::JmxSample> jmx_now_;  // the state may have changed since the last sample; these have time 0
};

/// A finished run, and what it had shown at the ends of the faults that can be lengthened, as far as it got.
struct Attempt {
  RunResult run;
  std::vector<FailureEnd> failure_ends{};

  /// A recovery, such as a reassignment, can be in progress then without waiting for the fault, so it does not count.
  [[nodiscard]] bool lasts_until_failure_ends(const measure::Metric& metric) const;
};

/// The same run as `run` gives, measured just before each of `faults` ends. These are indexes into Scenario::faults, of
/// faults that occur once and have a length. The result has the ends by that index.
[[nodiscard]] std::pair<RunResult, std::map<std::size_t, FailureEnd>> run_with_failure_ends(
    const Scenario& scenario, Coordination mode, std::uint64_t seed, const RunOptions& options,
    const std::set<std::size_t>& faults);

/// The time that an outage or a condition needs in order to exceed the limit, or a count in order to grow.
[[nodiscard]] Duration time_to_exceed(const Expectation& limit);

/// The next length to try for a failure that has left a limit undecided with `length`. None once the cluster's reaction
/// time and `time_to_exceed` have been added to the `first` length, or at kLongestFailure.
[[nodiscard]] std::optional<Duration> longer_failure(Duration first, Duration length, Duration time_to_exceed,
                                                     const cluster::ClusterSpec& spec);

}  // namespace kraftsim::scenario
