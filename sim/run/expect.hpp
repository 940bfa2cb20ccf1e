// Expectations of a scenario, judged on one run. They can add demands; the invariants are demanded of every run anyway.
// An expectation without a sample is no success: the run is then inconclusive.
#pragma once

#include <optional>
#include <span>
#include <vector>

#include "core/base/time.hpp"
#include "sim/run/run.hpp"
#include "sim/scenario/scenario.hpp"
#include "sim/support/stats/censored.hpp"

namespace kraftsim::scenario {

/// "records_lost at most 0".
[[nodiscard]] std::string expectation_text(const Expectation& expected);
/// The bound of a limit over a sweep whose failure is final, because no further run can undo it. More runs can move a
/// quantile either way, but they only raise a sum or a maximum, and only lower a minimum.
[[nodiscard]] std::optional<Expectation> final_bound(Expectation expected);
/// Whether each run in this mode evaluates the expectation, or its final bound.
[[nodiscard]] bool is_judged_per_run(const Expectation& expected, Coordination mode);
/// Whether the expectation limits a metric or an alert. The others require recovery.
[[nodiscard]] inline bool is_limit(const Expectation& expected) {
  return expected.no_alert || !expected.metric.empty();
}

/// The samples of one run for an expectation on a metric.
[[nodiscard]] std::vector<measure::Sample> samples_for(const Expectation& expected, const measure::Measures& measures);
/// Evaluates an expectation on a metric, with the samples of one run or of a whole sweep. A lower bound violates an
/// upper limit that it has already reached, and otherwise leaves it undecided.
[[nodiscard]] ExpectationResult judge_bounds(const Expectation& expected, std::span<const measure::Sample> samples);

/// Fills `result.expect` and lets the verdict follow: a bound that does not hold is a violation, one without a sample
/// makes the run inconclusive. `recovery`: from the end of the last fault until the cluster lived again; none: it has
/// not, for as long as it was `watched`.
void judge_expectations(const Scenario& scenario, std::optional<kraft::Duration> recovery, kraft::Duration watched,
                        RunResult& result);

}  // namespace kraftsim::scenario
