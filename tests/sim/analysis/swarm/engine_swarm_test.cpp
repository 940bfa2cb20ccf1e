// The scenarios that a swarm generates for the Kafka engine. No test here starts an engine.
#include <doctest/doctest.h>

#include <algorithm>
#include <set>
#include <string>

#include "sim/analysis/swarm/draw.hpp"
#include "sim/analysis/swarm/swarm.hpp"
#include "sim/model/kafka_engine/releases.hpp"
#include "sim/scenario/reader.hpp"

namespace kraftsim::scenario {
namespace engine_swarm_test {

using cluster::Engine;

Document generate(std::uint64_t seed, SwarmEngine engine, std::string_view release = {}) {
  return draw_scenario(seed, Coordination::kKraft, engine, release);
}

/// Throws ScenarioError if an engine does not support the scenario.
std::set<Engine> engines_of(const Document& document) {
  const Scenario scenario = read_text(text_of(document), "generated.json");
  std::set<Engine> engines;
  for (const cluster::NodeSpec& node : scenario.spec(Coordination::kKraft).coordinators) engines.insert(node.engine);
  return engines;
}

TEST_CASE("generated scenarios are valid for their engine and release") {
  std::uint64_t seed = 0;
  for (const std::string_view release : external::kReleases) {
    for (int i = 0; i < 20; ++i) {
      ++seed;
      CAPTURE(release);
      CAPTURE(seed);
      const Document kafka = generate(seed, SwarmEngine::kKafka, release);
      CHECK(kafka["kafka"] == std::string(release));
      CHECK(engines_of(kafka) == std::set{Engine::kKafka});
      const std::set<Engine> mixed = engines_of(generate(seed, SwarmEngine::kMixed, release));
      CHECK(mixed.contains(Engine::kNative));
      CHECK(mixed.size() >= 2);
    }
  }
}

TEST_CASE("an unexplained violation fails a swarm that allows known bugs") {
  SwarmResult result;
  result.violated = 2;
  result.failures.resize(2);
  result.failures[0].known_bug = "stale_voter_set";
  CHECK(result.fatal() == 2);
  result.allow_known_bugs = true;
  CHECK(result.fatal() == 1);
  CHECK_FALSE(result.failures[0].is_fatal(true));
  CHECK(result.failures[1].is_fatal(true));
}

TEST_CASE("a seed generates the same scenario, but for its requests, for kafka and kafka-raft") {
  for (std::uint64_t seed = 1; seed <= 20; ++seed) {
    Document document = generate(seed, SwarmEngine::kKafkaRaft);
    CHECK(engines_of(document) == std::set{Engine::kKafkaRaft});
    const Document on_kafka = generate(seed, SwarmEngine::kKafka, external::kReleases.back());
    for (const Document& change : Document::diff(document, on_kafka)) {
      CHECK((change["path"] == "/engine" || change["value"] == "schema"));
    }
  }
}

TEST_CASE("most seeds avoid the triggers of known bugs, and most upgrades have clients") {
  const std::vector<std::string> from{"4.1.1"};
  int with_deletions = 0;
  int with_clients = 0;
  for (std::uint64_t seed = 1; seed <= 100; ++seed) {
    const Document document = draw_scenario(seed, Coordination::kKraft, SwarmEngine::kKafka, "", from);
    for (const Document& load : document["workload"]) {
      with_deletions += load.contains("create_topics") && load["create_topics"]["keep"] <= 20 ? 1 : 0;
      with_clients += load.contains("clients") ? 1 : 0;
    }
  }
  CHECK(with_deletions > 10);
  CHECK(with_deletions < 40);
  CHECK(with_clients > 50);
}

TEST_CASE("the scenarios of kafka-full are valid, with and without an upgrade") {
  for (std::uint64_t seed = 1; seed <= 100; ++seed) {
    const std::vector<std::string> from(seed % 2, "4.1.1");
    const Document document = draw_scenario(seed, Coordination::kKraft, SwarmEngine::kKafkaFull, "", from);
    const Scenario scenario = read_text(text_of(document), "generated");
    CHECK(scenario.clusters.front().kafka_replication);
    CHECK_FALSE(scenario.clusters.front().workload.data_clients.empty());
  }
}

TEST_CASE("generated scenarios pass on the native engine and cover the Raft features") {
  check::MarkerCounts hits{};
  std::set<std::string> fault_types;
  for (std::uint64_t seed = 1; seed <= 150; ++seed) {
    CAPTURE(seed);
    Document document = generate(seed, SwarmEngine::kKafka);
    document.erase("engine");
    if (document["cluster"].contains("nodes")) {
      for (Document& node : document["cluster"]["nodes"]) node.erase("engine");
    }
    for (Document& load : document["workload"]) {
      // Only Kafka's jars have the schemas.
      if (load.front().value("requests", "") == "schema") load.front()["requests"] = "fuzz";
    }
    const RunResult run = run_document(document, "generated.json", {});
    CHECK_MESSAGE((run.verdict != Verdict::kViolated || known_bug_of(run) == "two_voter_deadlock"), run.detail);
    for (std::size_t i = 0; i < check::kMarkers; ++i) hits[i] += run.markers[i];
    for (const Document& fault : document["faults"]) {
      for (const auto& member : fault.items()) fault_types.insert(member.key());
    }
  }
  using enum check::Marker;
  for (const check::Marker marker : {kSplitVote, kCheckQuorumResignation, kTruncation, kUnsyncedLost, kVotersChanged,
                                     kLeaderRemovedItself, kAutoJoined, kLogCut, kBelowLogStart, kSnapshotFetched}) {
    CHECK_MESSAGE(hits[static_cast<std::size_t>(marker)] > 0, line(marker));
  }
  for (const char* type :
       {"crash", "stop", "pause", "partition", "cut", "clock", "slow_disk", "fail_disk", "fail_log_dir"}) {
    CHECK_MESSAGE(fault_types.contains(type), type);
  }
}

TEST_CASE("a swarm refuses an engine or release that it cannot use") {
  CHECK_FALSE(swarm_usage_error(Coordination::kZookeeper, SwarmEngine::kNative, ""));
  CHECK_FALSE(swarm_usage_error(Coordination::kKraft, SwarmEngine::kMixed, ""));
  CHECK_FALSE(swarm_usage_error(Coordination::kKraft, SwarmEngine::kKafka, "4.1"));
  CHECK(swarm_usage_error(Coordination::kKraft, SwarmEngine::kNative, "4.1"));
  CHECK(swarm_usage_error(Coordination::kKraft, SwarmEngine::kKafka, "3.8"));
  CHECK(swarm_usage_error(Coordination::kMigration, SwarmEngine::kKafkaRaft, ""));
}

TEST_CASE("only a safety bug that ended the run explains a violation") {
  RunResult run;
  run.verdict = Verdict::kViolated;
  run.known_bugs.push_back({.name = "busy_loop"});
  CHECK(known_bug_of(run).empty());
  run.known_bugs.push_back({.name = "lost_write", .affects_safety = true});
  CHECK(known_bug_of(run) == "lost_write");

  SwarmResult result;
  result.failures.resize(3);
  result.failures[1].known_bug = "lost_write";
  CHECK(result.unexplained() == 2);
}

}  // namespace engine_swarm_test
}  // namespace kraftsim::scenario
