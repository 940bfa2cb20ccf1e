// The sum of a swarm's parts does not depend on their order, or on their having been saved as text.
// The parts are made up, so that every member of a result has values.
#include "sim/analysis/swarm/swarm_parts.hpp"

#include <doctest/doctest.h>

#include <stdexcept>
#include <utility>

#include "sim/analysis/swarm/dice.hpp"
#include "sim/analysis/swarm/saved_part.hpp"

namespace kraftsim::scenario::swarm_parts_test {
namespace {

constexpr std::uint64_t kRuns = 12;

/// The seed is one more than its position.
SwarmPart made_up_run(std::uint64_t position, Dice& dice) {
  const std::uint64_t seed = position + 1;
  SwarmResult result = empty_swarm_result({});
  const std::int64_t outcome = dice.one_to(8) - 1;
  if (outcome <= 1) {
    result.violated = 1;
    result.failures.push_back({seed, "Invariant", "detail", kraft::at_nanos(5), seed, outcome == 0 ? "" : "bug", "text",
                               Coordination::kMigration});
  } else if (outcome == 2) {
    result.inconclusive[{.subject = "reason"}] = {.runs = 1, .seed = seed};
  } else {
    result.held = 1;
  }
  if (outcome == 1 || outcome == 3) result.known_bugs["bug"] = {"summary", outcome == 1, 1, seed};
  if (outcome == 4) result.passed_with_loss[measure::DataLoss::kPossible] = 1;
  if (outcome >= 4) result.not_modelled["gap"] = {.runs = 1, .text = std::to_string(seed)};
  result.last = seed;
  result.events = seed;
  result.simulated = Duration(outcome);
  result.digest = seed * 0x9e3779b97f4a7c15U;
  result.faults["crash"] = 1;
  result.markers.at(position) = 1;
  return {{position, position + 1}, result};
}

SwarmParts no_parts(bool stop_at_first) { return {{1, kRuns}, empty_swarm_result({}), stop_at_first}; }

TEST_CASE("saved parts in any order give the sum of the runs up to the first fatal one") {
  for (std::uint64_t seed = 1; seed <= 200; ++seed) {
    CAPTURE(seed);
    Dice dice(seed, "swarm parts");
    const bool stop_at_first = seed % 2 == 0;
    std::vector<SwarmPart> runs;
    SwarmResult expected = empty_swarm_result({});
    for (std::uint64_t position = 0; position < kRuns; ++position) {
      runs.push_back(made_up_run(position, dice));
      if (!stop_at_first || expected.fatal() == 0) expected.append(runs.back().result);
    }
    SwarmParts parts = no_parts(stop_at_first);
    while (!runs.empty()) {
      const auto chosen = runs.begin() + (dice.one_to(std::ssize(runs)) - 1);
      parts.add(parse_part(saved_part(*chosen)));
      runs.erase(chosen);
    }
    const SwarmResult sum = parts.sum();
    CHECK(parts.missing({0, kRuns}).empty());
    CHECK(parts.by_position().size() == 1);
    CHECK(saved_part({{}, sum}) == saved_part({{}, expected}));
    CHECK(sum.conclusion({}).verdict == (expected.unexplained() > 0 ? Verdict::kViolated : Verdict::kHeld));
  }
}

TEST_CASE("a part that is not of the swarm is refused") {
  Dice dice(1, "swarm parts");
  SwarmParts parts = no_parts(/*stop_at_first=*/false);
  CHECK_THROWS_AS(parts.add(made_up_run(kRuns, dice)), std::invalid_argument);
  SwarmPart too_few_runs = made_up_run(1, dice);
  too_few_runs.positions.first = 0;
  CHECK_THROWS_AS(parts.add(too_few_runs), std::invalid_argument);
  CHECK(parts.sum().runs() == 0);
}

}  // namespace
}  // namespace kraftsim::scenario::swarm_parts_test
