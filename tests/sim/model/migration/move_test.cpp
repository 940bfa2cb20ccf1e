// Whole moves from ZooKeeper to KRaft: the states that the driver goes through, what clients notice, and the way back.
#include <doctest/doctest.h>

#include <algorithm>
#include <string>
#include <vector>

#include "sim/run/run.hpp"
#include "sim/scenario/reader.hpp"

using namespace kraftsim::scenario;

namespace {

RunResult move(const std::string& duration, const std::string& more = "", std::uint64_t seed = 1,
               const std::string& cluster = "") {
  const Scenario scenario = read_text(
      R"({"version": 1, "description": "d", "coordination": "migration", "cluster":
    {)" + cluster +
          R"("controllers": {"count": 3}, "zookeeper": {"count": 3}, "brokers": {"count": 3}, "topics": [{"count": 10,
    "replication": 3}]}, "workload": [{"create_topics": {"every": "1s", "replication": 2, "keep": 3}}],
    "duration": ")" +
          duration + "\"" + more + "}",
      "move.json");
  return run(scenario, Coordination::kMigration, seed, {});
}

std::vector<std::string> states(const RunResult& result) {
  std::vector<std::string> names;
  for (const auto& moving : result.measures.migration) names.push_back(moving.state);
  return names;
}

bool tells(const RunResult& result, const std::string& what) {
  return std::ranges::any_of(result.measures.story, [&](const auto& entry) { return entry.text == what; });
}

}  // namespace

TEST_CASE("a cluster moves to KRaft through every state of the driver") {
  const RunResult result = move("3m");
  CHECK_MESSAGE(result.verdict == Verdict::kHeld, result.detail);
  const std::vector<std::string> all{"WAIT_FOR_CONTROLLER_QUORUM", "WAIT_FOR_BROKERS",
                                     "BECOME_CONTROLLER",          "ZK_MIGRATION",
                                     "SYNC_KRAFT_TO_ZK",           "KRAFT_CONTROLLER_TO_BROKER_COMM",
                                     "DUAL_WRITE"};
  const std::vector<std::string> gone = states(result);
  REQUIRE(gone.size() >= all.size());
  CHECK(std::vector(gone.begin(), gone.begin() + static_cast<std::ptrdiff_t>(all.size())) == all);
  CHECK(result.measures.migration[3].records > 20);
  CHECK(tells(result, "broker 3 restarts in KRaft mode"));
  CHECK(tells(result, "controller 3 restarts without zookeeper.metadata.migration.enable"));
}

TEST_CASE("at the end the active controller restarts last, whichever it is") {
  for (const std::uint64_t seed : {1U, 2U, 3U, 4U}) {
    CAPTURE(seed);
    const RunResult result = move("3m", "", seed);
    std::size_t restarted = 0;
    for (const auto& entry : result.measures.story) {
      if (entry.text.find("restarts without") == std::string::npos) continue;
      kraft::NodeId active{-1};
      for (const auto& term : result.measures.terms) {
        if (term.from <= entry.at) active = term.controller;
      }
      const bool is_active =
          entry.text.starts_with(kraftsim::cluster::name(active, {Coordination::kMigration, {}}) + " ");
      CHECK(is_active == (++restarted == 3));
    }
    CHECK(restarted == 3);
  }
}

TEST_CASE("who goes back from dual write has no controller until /controller is deleted") {
  const RunResult result = move("150s", R"(, "migration": {"last_step": "migrating_brokers", "roll_back": "5s",
                                             "delete_controller": "20s"})");
  CHECK_MESSAGE(result.verdict == Verdict::kHeld, result.detail);
  CHECK(result.measures.unavailable.controller_longest >= std::chrono::seconds(20));
  CHECK(result.measures.unavailable.controller_longest < std::chrono::seconds(30));
  REQUIRE(!result.measures.terms.empty());
  CHECK(kraftsim::cluster::is_broker(result.measures.terms.back().controller));
}

TEST_CASE("a broker that crashes as it is to stop, and is back at once, does not hold up the move") {
  for (const char* at : {"13s", "13500ms", "14s", "14500ms"}) {
    CAPTURE(at);
    const RunResult result = move("3m", std::string(R"(, "faults": [{"at": ")") + at +
                                            R"(", "crash": {"node": "broker:2", "restart_after": "1500ms"}}])",
                                  1, R"("supervision": {"manager": "systemd"}, )");
    CHECK(tells(result, "broker 3 restarts in KRaft mode"));
  }
}

TEST_CASE("topics that ZooKeeper never got are lost on the way back") {
  const RunResult result = move("2m", R"(, "migration": {"last_step": "migrating_brokers", "roll_back": "10s"},
    "faults": [{"at": "0ms", "when": {"migration": "DUAL_WRITE"}, "slow_disk": {"node": ["zookeeper:1", "zookeeper:2",
    "zookeeper:3"], "fsync": "800ms", "for": "60s"}}])");
  CHECK(result.measures.topics_lost > 0);
  CAPTURE(result.measures.summary);
  const std::int64_t lost = result.measures.topics_lost;
  const std::string topics = std::to_string(lost) + (lost == 1 ? " topic" : " topics");
  CHECK(result.measures.summary.find(topics + " created by clients") != std::string::npos);
  CHECK(result.measures.summary.find("lost in the rollback") != std::string::npos);
}

TEST_CASE("a fault waits for a state of the driver") {
  const RunResult result = move("60s", R"(, "faults": [{"at": "1s", "when": {"migration": "DUAL_WRITE"},
                                            "crash": {"node": "zookeeper:leader", "restart_after": "5s"}}])");
  CHECK_MESSAGE(result.verdict == Verdict::kHeld, result.detail);
  REQUIRE(result.measures.faults.size() == 1);
  const auto dual = std::ranges::find(result.measures.migration, "DUAL_WRITE", &kraftsim::measure::Moving::state);
  REQUIRE(dual != result.measures.migration.end());
  CHECK(result.measures.faults.front().at == dual->from + std::chrono::seconds(1));
}

TEST_CASE("topics that nobody wanted to delete are told when a new quorum deletes them") {
  const RunResult result = move(
      "300s", R"(, "migration": {"last_step": "migrating_brokers", "roll_back": "5s", "forget_migration": true,
                                 "again": "5s"})");
  CHECK(result.verdict == Verdict::kInconclusive);
  CHECK(result.detail.find("10 topics are missing from ZooKeeper") != std::string::npos);
  using kraftsim::measure::Kind;
  const auto told = std::ranges::find(result.measures.story, Kind::kTopicsDeleted, &kraftsim::measure::Entry::kind);
  REQUIRE(told != result.measures.story.end());
  // Those of clients do not count: they have asked for their deletion meanwhile, in vain.
  CHECK(told->text.find("deletes 10 topics with 10 partitions from ZooKeeper") != std::string::npos);
  CHECK(told->nodes.size() == 1);
  CHECK(result.measures.summary.find("10 topics with 10 partitions disappeared") != std::string::npos);
}
