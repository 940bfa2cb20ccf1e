// What whole runs say of themselves: for each measure a run of which a simpler way of counting tells something else.
#include <doctest/doctest.h>

#include <fmt/format.h>

#include <algorithm>
#include <string>

#include "sim/run/run.hpp"
#include "sim/scenario/reader.hpp"

using namespace kraftsim;
using namespace kraftsim::scenario;
using namespace std::chrono_literals;
using measure::Kind;

namespace {

/// 40 s of three controllers or ZooKeeper servers and three brokers, with a client that asks ten times a second.
RunResult run_faults(const std::string& faults, Coordination coordination = Coordination::kKraft,
                   const std::string& more = {}) {
  const Scenario scenario = read_text(
      fmt::format(R"({{"version": 1, "description": "d", "duration": "40s", "coordination": ["kraft", "zookeeper"],
        "cluster": {{"controllers": {{"count": 3}}, "brokers": {{"count": 3}},
                     "topics": [{{"count": 10, "partitions": 3, "replication": 3}}]}},
        "workload": [{{"create_topics": {{"every": "100ms", "replication": 3, "keep": 10}}}}], {} "faults": [{}]}})",
                  more, faults),
      "measures.json");
  return run(scenario, coordination, 1, {});
}

const measure::Entry* find(const RunResult& run, Kind kind) {
  const auto found = std::ranges::find(run.measures.story, kind, &measure::Entry::kind);
  return found == run.measures.story.end() ? nullptr : &*found;
}

}  // namespace

TEST_CASE("a cluster without topics is ready when its brokers are served: its start is no failover") {
  const Scenario scenario = read_text(R"({"version": 1, "description": "d", "duration": "5s",
    "cluster": {"controllers": {"count": 3}, "brokers": {"count": 3}}})", "no_topics.json");
  const RunResult done = run(scenario, Coordination::kKraft, 1, {});
  CHECK(done.measures.failovers.empty());
  CHECK(done.measures.story.empty());
  CHECK(done.measures.unavailable.controller == 0s);
  CHECK(done.measures.summary == "no outage; no client requests were simulated");
}

TEST_CASE("a leader that nobody hears is no controller from the moment of the cut") {
  const RunResult done = run_faults(R"({"at": "10s", "partition": {"isolate": "coordinator:leader", "for": "10s"}})");
  CHECK(done.measures.unavailable.controller > 1s);
  const measure::Entry* lost = find(done, Kind::kControllerLost);
  REQUIRE(lost != nullptr);
  CHECK(lost->at == Time(10s));
  CHECK(done.measures.story.at(lost->cause.value()).kind == Kind::kFault);
}

TEST_CASE("a controller's own no-op records are nobody's changes: nothing stands where nobody asks") {
  const Scenario scenario = read_text(R"({"version": 1, "description": "d", "duration": "30s",
    "cluster": {"controllers": {"count": 3}, "brokers": {"count": 3}},
    "faults": [{"at": "5s", "crash": {"node": "coordinator:leader"}}]})", "idle.json");
  const RunResult done = run(scenario, Coordination::kKraft, 1, {});
  CHECK(done.measures.unavailable.controller > 1s);
  CHECK_FALSE(done.measures.commit.total_ns.empty());
  CHECK(done.measures.unavailable.changes == 0s);
  CHECK(find(done, Kind::kChangesStood) == nullptr);
}

TEST_CASE("partitions of a dead broker have no leader that serves, although the metadata name one") {
  for (const Coordination coordination : {Coordination::kKraft, Coordination::kZookeeper}) {
    const RunResult done = run_faults(R"({"at": "5s", "crash": {"node": "broker:2"}})", coordination);
    const measure::Unavailable& unavailable = done.measures.unavailable;
    CHECK(unavailable.partitions_most >= 10);
    CHECK(unavailable.partitions_most <= 20);
    CHECK(unavailable.partitions_longest > 8s);  // its session must expire first
    CHECK(done.measures.brokers_fenced() == 1);
  }
}

TEST_CASE("a broker that stops cleanly leaves no partition without a leader, and is not thrown out") {
  for (const Coordination coordination : {Coordination::kKraft, Coordination::kZookeeper}) {
    const RunResult done = run_faults(R"({"at": "5s", "stop": {"node": "broker:2"}})", coordination);
    CHECK(done.measures.unavailable.partitions_longest == 0s);
    CHECK(done.measures.brokers_fenced() == 0);
    CHECK(done.measures.shutdown_ns.size() == 1);
  }
}

TEST_CASE("brokers that are restarted one after the other leave no partition without a leader") {
  for (const Coordination coordination : {Coordination::kKraft, Coordination::kZookeeper}) {
    const RunResult done = run_faults(R"({"at": "5s", "stop": {"node": "broker:1", "restart_after": "5s"}},
                                       {"at": "15s", "stop": {"node": "broker:2", "restart_after": "5s"}},
                                       {"at": "25s", "stop": {"node": "broker:3", "restart_after": "5s"}})",
                                    coordination);
    CHECK(done.measures.unavailable.partitions_longest == 0s);  // whoever is back is in every ISR again
  }
}

TEST_CASE("two faults in one outage are both named, and it counts from the first") {
  const RunResult done = run_faults(R"({"at": "5s", "crash": {"node": "controller:1", "restart_after": "15s"}},
                                     {"at": "6s", "crash": {"node": "controller:2", "restart_after": "10s"}},
                                     {"at": "7s", "pause": {"node": "controller:3", "for": "1s"}})");
  const auto longest = std::ranges::max_element(done.measures.failovers, {}, [](const measure::Failover& failover) {
    return failover.at(cluster::Phase::kActive).value_or(Duration{});
  });
  REQUIRE(longest != done.measures.failovers.end());
  CHECK(longest->fault.find("controller:2") != std::string::npos);
  CHECK(longest->fault.find(" and pause controller:3") != std::string::npos);
  const measure::Entry* lost = find(done, Kind::kControllerLost);
  REQUIRE(lost != nullptr);
  CHECK(done.measures.unavailable.controller_longest > 9s);
}

TEST_CASE("the ZooKeeper ensemble's own failover is told, with who leads it now") {
  const RunResult done =
      run_faults(R"({"at": "5s", "crash": {"node": "coordinator:leader"}})", Coordination::kZookeeper);
  CHECK(done.measures.failovers.empty());  // Kafka's controller is a broker, and keeps its session
  REQUIRE(done.measures.ensemble.size() == 1);
  CHECK(done.measures.ensemble[0].fault_at == Time(5s));
  CHECK(find(done, Kind::kEnsembleLeader) != nullptr);
}

TEST_CASE("a cluster lives again when every voter that could has caught up, not with the first commit") {
  // A voter that needs longer for a round trip than it waits for an answer never gets anywhere.
  const std::string far = R"(
    "network": {"links": [{"from": ["controller:3"], "to": "*", "both": true, "latency": "1200ms"}]},
    "expect": [{"verdict": "live", "within": "10s", "after": "last_fault"}],)";
  const RunResult done =
      run_faults(R"({"at": "5s", "pause": {"node": "broker:1", "for": "1s"}})", Coordination::kKraft, far);
  CHECK(done.verdict == Verdict::kViolated);
  CHECK(done.detail.ends_with("never observed"));
  CHECK(done.measures.voters_behind == 1);
  REQUIRE(find(done, Kind::kVoterBehind) != nullptr);
  CHECK(find(done, Kind::kVoterBehind)->nodes == std::vector{cluster::coordinator_id(3)});
}

TEST_CASE("results and stories have one zero: a violation's time is the scenario's") {
  const RunResult done = run_faults(R"({"at": "5s", "crash": {"node": "coordinator:leader"}})", Coordination::kKraft,
                                  R"("expect": [{"metric": "unavailable_controller", "max": {"below": "1ms"}}],)");
  CHECK(done.verdict == Verdict::kViolated);
  CHECK(done.violated_at == Time(40s));
  CHECK(done.simulated > 40s);
}
