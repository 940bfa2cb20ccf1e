// The verdict of a run with several violations,
// and the scope of the exemption for outdated leader epochs.
#include "sim/run/judge.hpp"

#include <doctest/doctest.h>

#include "sim/observe/check/invariant_info.hpp"
#include "sim/run/runner.hpp"
#include "sim/scenario/reader.hpp"

namespace kraftsim::scenario {

TEST_CASE("an exempt violation does not hide an earlier or a later one") {
  const Scenario scenario = read_file("scenarios/election_leader_killed.json");
  const Run started(scenario, Coordination::kKraft, 1, {});
  for (const bool stall_is_exempt : {false, true}) {
    check::Violation stall{.invariant = "Stall", .detail = "stalled", .kind = check::InvariantKind::kLiveness};
    check::Violation loss{.invariant = "Loss", .detail = "lost"};
    check::Violation& exempt = stall_is_exempt ? stall : loss;
    exempt.assumptions = check::assumes::kConsensus;
    exempt.broken_locally = {{.assumption = check::Assumption::kSameVoters}};
    Judge judge(scenario.spec(Coordination::kKraft));
    judge.violated(stall, started.cluster());
    CHECK_FALSE(judge.over());
    judge.violated(loss, started.cluster());
    CHECK(judge.over());
    CHECK(judge.broken() == (stall_is_exempt ? "Loss: lost" : "Stall: stalled; then Loss: lost"));
  }
}

TEST_CASE("outdated leader epochs do not exempt an assertion in another event") {
  const Scenario scenario = read_file("tests/sim/model/migration/former_controller_reaches_restarted_broker.json");
  Run stale(scenario, Coordination::kMigration, 1, {});
  REQUIRE(stale.finish({}).verdict == Verdict::kInconclusive);
  Judge judge(scenario.spec(Coordination::kMigration));
  judge.assertion_failed("elsewhere", stale.cluster());
  CHECK(judge.broken() == "Assertion: elsewhere");
}

}  // namespace kraftsim::scenario
