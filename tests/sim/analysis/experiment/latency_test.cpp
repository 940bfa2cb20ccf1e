// Operation latency and metadata propagation in saved results, comparisons and expectations.
#include <doctest/doctest.h>

#include "sim/analysis/experiment/comparison.hpp"
#include "sim/analysis/experiment/kept_runs.hpp"
#include "sim/run/expect.hpp"
#include "tests/sim/report/fixture.hpp"

namespace kraftsim::report {
namespace {

TEST_CASE("metadata propagation is saved, and compared by default if there are writes") {
  const scenario::Scenario scenario = fixture::scenario();
  scenario::SweepResult result = fixture::sweep(3);
  for (scenario::RunResult& run : result.runs) run = parse_run(saved_run(run));
  const std::vector<Side> sides = sides_of(scenario, result);
  const Comparison comparison = compare({summarise(sides[0]), summarise(sides[1])}, {});
  const Versus* versus = find_versus(comparison, 1, *measure::find_metric("metadata_propagation"));
  REQUIRE(versus != nullptr);
  CHECK(versus->judged.difference.value().mean == 7e6 - 241e6);
}

TEST_CASE("a latency limit is not met by errors alone, nor while a change may still be propagating") {
  using namespace kraft::literals;
  const auto passed = [](const char* metric, const measure::Measures& measures) {
    scenario::Expectation expected;
    expected.metric = metric;
    expected.quantile_millionths = 1'000'000;
    expected.below = 1s;
    return scenario::judge_bounds(expected, scenario::samples_for(expected, measures)).held;
  };
  measure::Measures measures;
  measures.operations = {.failed = 1, .errors = {}, .asked = {{.took = 1ms, .error = "INVALID_REPLICATION_FACTOR"}}};
  CHECK(passed("operation_latency", measures) == std::nullopt);
  measures.operations.ok = 1;
  measures.operations.asked.push_back({.took = 30ms});
  CHECK(passed("operation_latency", measures) == true);
  measures.operations.asked.push_back({.took = 30s, .error = "TOPIC_ALREADY_EXISTS"});
  CHECK(passed("operation_latency", measures) == false);

  measures.propagations = {{.took = 500ms}};
  CHECK(passed("metadata_propagation", measures) == true);
  measures.unfinished.silent_broker = true;
  CHECK(passed("metadata_propagation", measures) == std::nullopt);
  measures.propagations.push_back({.took = 2s});
  CHECK(passed("metadata_propagation", measures) == false);
}

}  // namespace
}  // namespace kraftsim::report
