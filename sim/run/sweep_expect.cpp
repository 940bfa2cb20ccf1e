// More runs can move a quantile either way. They can only raise a sum or a maximum, and only lower a minimum.
#include "sim/run/sweep_expect.hpp"

#include <fmt/format.h>

#include "sim/run/expect.hpp"

namespace kraftsim::scenario {
namespace {

bool failure_is_final(const Expectation& expected, const ExpectationResult& result) {
  if (result.held != false) return false;
  if (expected.most) return true;
  const Duration observed(*result.observed_ns);
  return (expected.quantile_millionths == 1'000'000 && expected.below && observed >= *expected.below) ||
         (expected.quantile_millionths == 0 && expected.above && observed <= *expected.above);
}

}  // namespace

std::vector<const Expectation*> sweep_expectations(const Scenario& scenario, Coordination coordination) {
  std::vector<const Expectation*> found;
  for (const Expectation& expected : scenario.expect) {
    if (expected.over_sweep && expected.coordination.value_or(coordination) == coordination) found.push_back(&expected);
  }
  return found;
}

ExpectationResult judge_over_sweep(const Expectation& expected, std::span<const measure::Sample> samples,
                                   bool complete) {
  ExpectationResult result = judge_bounds(expected, samples);
  if (complete || failure_is_final(expected, result)) return result;
  result.held.reset();
  result.why_undecided = ReasonCode::kRunsMissing;
  result.observed = "the sweep is incomplete";
  return result;
}

std::string sweep_result_text(const ExpectationResult& result) {
  const std::string observed = !result.observed.empty() ? (result.held ? "observed " : "") + result.observed
                               : result.observed_ns     ? "observed " + kraft::line(Duration(*result.observed_ns))
                                                        : "no sample";
  return fmt::format("{} over all seeds: {} ({})", result.text,
                     !result.held ? "inconclusive" : (*result.held ? "passed" : "failed"), observed);
}

}  // namespace kraftsim::scenario
