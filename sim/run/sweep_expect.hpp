// Expectations with "over": "sweep". They are evaluated once for each metadata mode, on the samples of all seeds.
// A sweep that lacks runs cannot pass them.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <vector>

#include "sim/run/run.hpp"
#include "sim/support/stats/censored.hpp"

namespace kraftsim::scenario {

/// Those that apply to this mode, in the scenario's order.
[[nodiscard]] std::vector<const Expectation*> sweep_expectations(const Scenario& scenario, Coordination coordination);
/// Those of each mode in which single runs decide none of the limits. A search without a property cannot pass then.
[[nodiscard]] std::vector<std::string> limits_left_to_sweep(const Scenario& scenario);
/// A sentence that names the limits which single runs do not decide, if there are any.
[[nodiscard]] std::optional<std::string> unchecked_limits_note(const Scenario& scenario);
/// `samples`: samples_for() of every run. Unless the sweep is `complete`, the result is a failure only if no further
/// run could change that, and otherwise undecided.
[[nodiscard]] ExpectationResult judge_over_sweep(const Expectation& expected, std::span<const measure::Sample> samples,
                                                 bool complete);
/// "passed", "failed" or "inconclusive", with the expectation and the observed value.
[[nodiscard]] std::string sweep_result_text(const ExpectationResult& result);

}  // namespace kraftsim::scenario
