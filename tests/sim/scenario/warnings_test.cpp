// Warnings, a case for each row of their tables: what is said, where, and that a value which is right keeps quiet.
#include "sim/scenario/warnings.hpp"

#include <doctest/doctest.h>

#include <filesystem>
#include <string>
#include <string_view>

#include "sim/scenario/reader.hpp"

using namespace kraftsim::scenario;

namespace {

/// What is said of a scenario with `body` on its second line, without the path.
std::string said(std::string_view body) {
  const std::string text = R"({"version": 1, "description": "d", "duration": "60s",)" "\n" + std::string(body) + "}";
  std::string all;
  ReadOptions options;
  options.simulation_warnings = false;  // test_scenario_warnings.py covers those
  for (const Diagnostic& warning : read_text(text, "scenarios/x.json", options).warnings) {
    all += (all.empty() ? "" : "\n") + line(warning).substr(std::string("scenarios/x.json:").size());
    all = all.substr(0, all.find(" (fix ["));  // remedies have tests of their own
  }
  return all;
}

std::string controllers(std::string_view config) {
  return R"("cluster": {"controllers": {"config": {)" + std::string(config) + "}}}";
}
std::string brokers(std::string_view config) {
  return R"("cluster": {"brokers": {"config": {)" + std::string(config) + "}}}";
}

}  // namespace

TEST_CASE("a fetch time-out that a quiet leader cannot keep to") {
  CHECK(said(controllers(R"("controller.quorum.fetch.timeout.ms": 500)")) ==
        "2:78: warning: /cluster/controllers/config/controller.quorum.fetch.timeout.ms: controller:1 gives up on its "
        "leader after 500ms, but a leader without news answers a Fetch only after 500.27ms: it waits 500ms for news, "
        "and the round trip takes 270us; controller.quorum.fetch.timeout.ms needs more than 501");
  CHECK(said(controllers(R"("controller.quorum.fetch.timeout.ms": 501)")).empty());
  // A leader that writes more often than that is never quiet for so long.
  const std::string busy = R"("controller.quorum.fetch.timeout.ms": 300, "metadata.max.idle.interval.ms": 100)";
  CHECK(said(controllers(busy)).empty());
  // Of the network, if the file says no more than that.
  CHECK(said(R"("network": {"latency": "800ms"})").starts_with(
      "2:12: warning: /network: controller:1 gives up on its leader after 2s, but"));
}

TEST_CASE("a tree that a new ZooKeeper leader cannot write in time") {
  const std::string many = R"("coordination": "zookeeper", "cluster": {"brokers": {"count": 3},
    "topics": [{"count": 20000, "partitions": 150}], "zookeeper": {"config": {"initLimit": )";
  CHECK(said(many + "10}}}").ends_with(
      "/cluster/zookeeper/config/initLimit: the ensemble will not get a leader: zookeeper:1 needs 37s to write 6060007 "
      "znodes to disk, and the other servers give it up after 30s (initLimit times tickTime); initLimit needs 26 or "
      "more"));
  CHECK(said(many + "13}}}").empty());
}

TEST_CASE("an election time-out of less than three round trips to a majority") {
  const std::string far = R"("network": {"links": [{"from": "controller:3", "to": "*", "both": true,
    "latency": "70ms"}]}, "cluster": {"nodes": {)";
  CHECK(said(far + R"("controller:3": {"config": {"controller.quorum.election.timeout.ms": 419}}}})") ==
        "3:118: warning: /cluster/nodes/controller:3/config/controller.quorum.election.timeout.ms: controller:3 waits "
        "419ms for votes whose round trip takes 140ms: elections take several tries, or always fail; "
        "controller.quorum.election.timeout.ms needs 420 or more");
  CHECK(said(far + R"("coordinator:3": {"config": {"controller.quorum.election.timeout.ms": 420}}}})").empty());
  CHECK(said(far + R"("controller:2": {"config": {"controller.quorum.election.timeout.ms": 100}}}})").empty());
}

TEST_CASE("a request time-out below the time that a connection and an answer take") {
  const std::string slow = R"("network": {"connection": {"negotiation": "2s"}})";
  CHECK(said(slow) == "2:12: warning: /network: controller:1 gives up on a request after 2s, but connecting takes "
                      "2.00027s and an answer 270us more; controller.quorum.request.timeout.ms needs more than 2001");
  CHECK(said(slow + "," + R"("cluster": {"controllers": {"config": {"controller.quorum.request.timeout.ms": 2001}},
    "brokers": {"config": {"controller.quorum.request.timeout.ms": 2001}}})").empty());
}

TEST_CASE("two heartbeats longer than a session") {
  CHECK(said(brokers(R"("broker.heartbeat.interval.ms": 4501)")) ==
        "2:68: warning: /cluster/brokers/config/broker.heartbeat.interval.ms: one lost heartbeat is enough to fence "
        "broker:1: two intervals are 9.002s, the session is 9s; broker.heartbeat.interval.ms needs 4500 or less");
  CHECK(said(brokers(R"("broker.heartbeat.interval.ms": 4500)")).empty());
}

TEST_CASE("a heartbeat that is given up before it can be answered") {
  const std::string far =
      R"("network": {"links": [{"from": "broker:2", "to": "*", "both": true, "latency": "50ms"}]}, )";
  CHECK(said(far + brokers(R"("broker.heartbeat.interval.ms": 100)")) ==
        "2:158: warning: /cluster/brokers/config/broker.heartbeat.interval.ms: broker:2 gives up on a heartbeat after "
        "100ms, but an answer takes 100ms; broker.heartbeat.interval.ms needs more than 100");
  CHECK(said(far + brokers(R"("broker.heartbeat.interval.ms": 101)")).empty());
}

TEST_CASE("a session time-out that differs between brokers and controllers") {
  CHECK(said(brokers(R"("broker.session.timeout.ms": 18000)")) ==
        "2:65: warning: /cluster/brokers/config/broker.session.timeout.ms: broker:1 has 18s, controller:1 has 9s: "
        "the controllers' value decides when a broker is fenced");
  CHECK(said(controllers(R"("broker.session.timeout.ms": 18000)")).starts_with(
      "2:69: warning: /cluster/controllers/config/broker.session.timeout.ms: broker:1 has 9s"));
  CHECK(said(R"("cluster": {"controllers": {"config": {"broker.session.timeout.ms": 18000}},
                             "brokers": {"config": {"broker.session.timeout.ms": 18000}}})").empty());
}

TEST_CASE("a ZooKeeper session that is not granted as it was asked for") {
  const std::string zookeeper = R"("coordination": "zookeeper", )";
  CHECK(said(zookeeper + brokers(R"("zookeeper.session.timeout.ms": 5999)")) ==
        "2:97: warning: /cluster/brokers/config/zookeeper.session.timeout.ms: broker:1 asks for a session of 5.999s "
        "and is granted 6s: ZooKeeper's are 6s to 60s long, by default 2 to 20 times tickTime");
  CHECK(said(zookeeper + brokers(R"("zookeeper.session.timeout.ms": 6000)")).empty());
  CHECK(said(zookeeper + R"("cluster": {"zookeeper": {"config": {"tickTime": 500}}})").starts_with(
      "2:79: warning: /cluster/zookeeper/config/tickTime: broker:1 asks for a session of 18s and is granted 10s"));
  CHECK(said(brokers(R"("zookeeper.session.timeout.ms": 1)")).empty());  // nobody asks for it
}

TEST_CASE("expectations that no run can meet") {
  const std::string fault = R"("faults": [{"at": "1s", "crash": {"node": "active_controller"}}], )";
  const std::string both = R"("coordination": ["kraft", "zookeeper"], )";
  CHECK(said(fault + both + R"("expect": [{"metric": "pre_vote", "max": {"below": "9s"}}])") ==
        "2:118: warning: /expect/0: there is no 'pre_vote' under coordination \"zookeeper\"; write \"coordination\": "
        "\"kraft\" beside it");
  CHECK(said(fault + both + R"("expect": [{"metric": "elected", "max": {"below": "9s"}}])").empty());
  CHECK(said(fault + both + R"("expect": [{"metric": "ensemble_failover", "max": {"below": "9s"}}])") ==
        "2:118: warning: /expect/0: there is no 'ensemble_failover' under coordination \"kraft\"; write "
        "\"coordination\": \"zookeeper\" beside it");
  CHECK(said(both + R"("expect": [{"metric": "elected", "max": {"below": "9s"}}])") ==
        "2:52: warning: /expect/0: 'elected' is measured when a controller fails, and no fault here makes one fail");
  CHECK(said(R"("expect": [{"metric": "operation_latency", "max": {"below": "9s"}}])") ==
        "2:12: warning: /expect/0: 'operation_latency' is measured on what clients ask for, and they ask for nothing; "
        "add a workload with \"create_topics\"");
  const std::string live =
      R"("expect": [{"verdict": "live"}], "faults": [{"at": "10s", "pause": {"node": "*", "for": )";
  CHECK(said(live + R"("51s"}}])") ==
        "2:12: warning: /expect/0: this is checked after the last fault, but 'pause * for 51s' ends at 61s, after the "
        "end of the run");
  CHECK(said(live + R"("49s"}}])").empty());
}

TEST_CASE("files that keep the controllers from working together") {
  CHECK(said(R"("cluster": {"nodes": {"controller:3": {"cluster_id": "b"}}})") ==
        "2:54: warning: /cluster/nodes/controller:3/cluster_id: the nodes belong to different clusters (b: controller "
        "3; kraftsim-AAAAAAAAAAAAA: controllers 1 and 2 and brokers 1 to 3): they refuse each other's requests "
        "(INCONSISTENT_CLUSTER_ID)");
  CHECK(said(R"("cluster": {"controllers": {"kraft_version": 1}, "nodes": {"broker:1": {"voters": "1@a:9093"}}})")
            .find("names 1, but the log says that 1, 2, 3 vote, and the log counts") != std::string::npos);
  CHECK(said(R"("cluster": {"controllers": {"count": 2}})").starts_with(
      "2:38: warning: /cluster/controllers/count: there are two voters"));
}

TEST_CASE("a request that does not fit into one batch of the log") {
  const std::string cluster = R"("cluster": {"topics": [{"count": 100, "partitions": 1, "replication": 3}]}, )";
  const std::string load = R"("workload": [{"administration": {"every": "10s", "throttle_bytes": )";
  CHECK(said(cluster + load + "90000}}]").find("100 records of one request take 9,000,000 bytes") != std::string::npos);
  CHECK(said(cluster + load + "80000}}]").empty());
}

TEST_CASE("no scenario that comes with kraftsim is warned of, but those that show a mistake") {
  for (const auto& entry : std::filesystem::directory_iterator("scenarios")) {
    if (entry.path().extension() != ".json") continue;
    if (entry.path().stem().string().starts_with("mistake_")) continue;
    for (const Diagnostic& warning : read_file(entry.path()).warnings) FAIL_CHECK(line(warning));
  }
}
