// The signature of migration_znode_overwritten: its cause matches, and the same stall with another cause does not.
#include <doctest/doctest.h>

#include <cstdint>
#include <optional>
#include <string>

#include "sim/analysis/swarm/swarm.hpp"
#include "sim/observe/check/migration/checker.hpp"
#include "sim/run/runner.hpp"
#include "sim/scenario/reader.hpp"

namespace kraftsim::scenario {
namespace {

/// The controller pauses while ZooKeeper holds back the response to its claim of /controller.
constexpr const char* kLateClaim = R"([
  {"when": {"migration": "BECOME_CONTROLLER"}, "at": "0s",
   "stall_disk": {"node": ["zookeeper:1", "zookeeper:2", "zookeeper:3"], "for": "500ms"}},
  {"when": {"migration": "BECOME_CONTROLLER"}, "at": "250ms", "pause": {"node": "coordinator:leader", "for": "10s"}}])";
/// The controller's connection times out before ZooKeeper responds to a write.
constexpr const char* kLostResponse = R"([
  {"when": {"migration": "DUAL_WRITE"}, "at": "1s",
   "stall_disk": {"node": ["zookeeper:1", "zookeeper:2", "zookeeper:3"], "for": "13s"}}])";

/// What a checker would attribute to a known bug, once the active controller's write to /migration has failed.
struct StalledMigration {
  std::optional<check::KnownBugId> of_stall;
  std::optional<check::KnownBugId> of_other_invariant;
  RunResult result;
};

bool has_version_conflict(const migration::MigrationCluster& cluster) {
  const auto controller = cluster.kraft_part().active_controller();
  const auto* const driver = controller ? cluster.migration_drivers().at(*controller).driver() : nullptr;
  if (driver == nullptr) return false;
  const std::optional<kraft::node::MigrationStuck>& stuck = driver->stuck();
  return stuck && stuck->why == kraft::node::MigrationStuck::Why::kWritten;
}

StalledMigration stall_migration(const std::string& faults, std::uint64_t seed) {
  const std::string head = R"({"version": 1, "description": "d", "coordination": "migration", "duration": "2m",
    "cluster": {"topics": [{"count": 3}]}, "migration": {"controllers": "1s", "brokers": "1s", "kraft_brokers": "5m"},
    "faults": )";
  const Scenario scenario = read_text(head + faults + "}", "stall.json");
  Run run(scenario, Coordination::kMigration, seed, {});
  const auto& cluster = *run.cluster().migration();
  check::MigrationChecker checker;
  while (!has_version_conflict(cluster)) {
    REQUIRE(run.step());
    REQUIRE_FALSE(checker.after_event(cluster));
  }
  return {.of_stall = checker.signature({.invariant = "ZookeeperCatchesUp", .detail = ""}, cluster),
          .of_other_invariant = checker.signature({.invariant = "ZookeeperEqualsImage", .detail = ""}, cluster),
          .result = run.finish({})};
}

TEST_CASE("a stall after a former controller's late write to /migration is a known bug") {
  for (std::uint64_t seed = 1; seed <= 3; ++seed) {
    CAPTURE(seed);
    const StalledMigration stalled = stall_migration(kLateClaim, seed);
    CHECK(stalled.of_stall == check::KnownBugId::kMigrationZnodeOverwritten);
    CHECK_FALSE(stalled.of_other_invariant);
    CHECK(known_bug_of(stalled.result) == "migration_znode_overwritten");
  }
}

TEST_CASE("a version conflict on /migration with another cause is not that bug") {
  for (std::uint64_t seed = 1; seed <= 3; ++seed) {
    CAPTURE(seed);
    const StalledMigration stalled = stall_migration(kLostResponse, seed);
    CHECK_FALSE(stalled.of_stall);
    CHECK(stalled.result.known_bugs.empty());
  }
}

}  // namespace
}  // namespace kraftsim::scenario
