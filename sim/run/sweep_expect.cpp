// Each run also evaluates the final bound of these expectations (expect.hpp).
#include "sim/run/sweep_expect.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "sim/run/expect.hpp"

namespace kraftsim::scenario {
namespace {

bool failure_is_final(const Expectation& expected, std::span<const measure::Sample> samples) {
  const std::optional<Expectation> bound = final_bound(expected);
  return bound && judge_bounds(*bound, samples).held == false;
}

/// It holds over any set of runs in each of which it holds.
bool is_decided_by_each_run(const Expectation& limit) {
  if (!limit.over_sweep) return true;
  const std::optional<Expectation> bound = final_bound(limit);
  return bound && bound->below == limit.below && bound->above == limit.above && limit.most.value_or(0) == 0;
}

}  // namespace

std::vector<const Expectation*> sweep_expectations(const Scenario& scenario, Coordination coordination) {
  std::vector<const Expectation*> found;
  for (const Expectation& expected : scenario.expect) {
    if (expected.over_sweep && expected.coordination.value_or(coordination) == coordination) found.push_back(&expected);
  }
  return found;
}

std::vector<std::string> limits_left_to_sweep(const Scenario& scenario) {
  std::vector<std::string> texts;
  for (const Coordination mode : scenario.coordination) {
    const auto is_checked = [&](const Expectation& each) {
      return is_limit(each) && is_judged_per_run(each, mode) && is_decided_by_each_run(each);
    };
    if (std::ranges::any_of(scenario.expect, is_checked)) continue;
    for (const Expectation* limit : sweep_expectations(scenario, mode)) {
      texts.push_back(fmt::format("{} ({})", expectation_text(*limit), line(mode)));
    }
  }
  return texts;
}

std::optional<std::string> unchecked_limits_note(const Scenario& scenario) {
  std::vector<std::string> texts;
  for (const Expectation& limit : scenario.expect) {
    if (!is_decided_by_each_run(limit)) texts.push_back(expectation_text(limit));
  }
  if (texts.empty()) return std::nullopt;
  return fmt::format("Only kraftsim sweep can show that these limits are met: {}.", fmt::join(texts, "; "));
}

ExpectationResult judge_over_sweep(const Expectation& expected, std::span<const measure::Sample> samples,
                                   bool complete) {
  ExpectationResult result = judge_bounds(expected, samples);
  if (complete || failure_is_final(expected, samples)) return result;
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
