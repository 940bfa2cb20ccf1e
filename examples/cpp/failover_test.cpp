// Kills the active controller of a simulated cluster, and checks the failover under twenty seeds.
#define DOCTEST_CONFIG_IMPLEMENT_WITH_MAIN
#include <doctest/doctest.h>

#include <chrono>
#include <cstdint>
#include <string_view>

#include "sim/run/run.hpp"
#include "sim/scenario/reader.hpp"

namespace {

constexpr std::string_view kScenario = R"({
  "version": 1,
  "description": "The active controller is killed.",
  "duration": "30s",
  "cluster": {"controllers": {"count": 3}, "brokers": {"count": 3}},
  "faults": [{"at": "10s", "crash": {"node": "active_controller"}}]
})";

}  // namespace

TEST_CASE("another controller becomes active within ten seconds") {
  using kraftsim::cluster::Coordination;
  using kraftsim::cluster::Phase;
  const auto scenario = kraftsim::scenario::read_text(kScenario, "failover.json");

  for (std::uint64_t seed = 1; seed <= 20; ++seed) {
    CAPTURE(seed);
    const auto result = kraftsim::scenario::run(scenario, Coordination::kKraft, seed, {});
    REQUIRE_MESSAGE(result.verdict == kraftsim::scenario::Verdict::kHeld, result.detail);
    REQUIRE(result.measures.failovers.size() == 1);
    const auto active_after = result.measures.failovers.front().at(Phase::kActive);
    CHECK((active_after && *active_after < std::chrono::seconds(10)));
  }
}
