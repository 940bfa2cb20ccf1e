// A copy that is made by replaying continues exactly like a copy of the value.
#include "sim/run/forkable_run.hpp"

#include <doctest/doctest.h>

#include <chrono>

#include "sim/model/kafka_engine/error.hpp"
#include "sim/scenario/reader.hpp"

namespace kraftsim::scenario::forkable_run_test {
namespace {

Scenario with_a_crash() {
  return read_text(R"({"version": 1, "description": "d", "duration": "8s", "cluster": {"brokers": {"count": 1}},
      "faults": [{"at": "3s", "crash": {"node": "active_controller"}}]})",
                   "forkable.json");
}

/// Makes every kind of call that is recorded.
void advance(ForkableRun& run, const cluster::Fault& fault) {
  while (!run->began()) run.step_until(kraft::kNever);
  while (run.step_until(*run->began() + std::chrono::seconds(2))) {
  }
  run.add(fault);
  run.trace();
  while (run.step_until(*run->began() + std::chrono::seconds(4))) {
  }
  REQUIRE(!run.take_trace().empty());
  for (int i = 0; i < 5; ++i) run.step_until(kraft::kNever);
}

RunResult finish(ForkableRun& run) {
  while (!run->is_over()) run.step_until(kraft::kNever);
  return run->result();
}

}  // namespace

TEST_CASE("a replayed copy has the state, trace and result of a copied value") {
  Scenario scenario = with_a_crash();
  const cluster::Fault fault = scenario.faults.front();
  scenario.faults.clear();
  ForkableRun plain(scenario, Coordination::kKraft, 5, {});
  ForkableRun recorded(scenario, Coordination::kKraft, 5, {}, /*always_replay=*/true);
  advance(plain, fault);
  advance(recorded, fault);
  int replayed_calls = 0;
  ForkableRun copied(plain);
  const ForkableRun replayed(recorded, [&] { return ++replayed_calls < 0; });
  ForkableRun replayed_twice(replayed);
  CHECK(replayed_calls > 100);
  CHECK(replayed->plane().world().now() == copied->plane().world().now());
  CHECK(replayed_twice.take_trace().size() == copied.take_trace().size());
  const RunResult expected = finish(copied);
  CHECK(expected.faults.size() == 1);
  CHECK(finish(replayed_twice).digest == expected.digest);
  CHECK(finish(recorded).digest == expected.digest);
}

TEST_CASE("a replay that is stopped or that diverges gives no copy") {
  Scenario scenario = with_a_crash();
  ForkableRun recorded(scenario, Coordination::kKraft, 5, {}, /*always_replay=*/true);
  finish(recorded);
  CHECK_THROWS_WITH_AS(ForkableRun(recorded, [] { return true; }), doctest::Contains("interrupted"),
                       external::EngineError);
  scenario.faults.clear();
  CHECK_THROWS_WITH_AS(ForkableRun{recorded}, doctest::Contains("not deterministic"), external::EngineError);
}

}  // namespace kraftsim::scenario::forkable_run_test
