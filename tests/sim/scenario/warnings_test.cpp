// Warnings, a case for each row of their tables: what is said, where, and that a value which is right keeps quiet.
#include "sim/scenario/warnings/warnings.hpp"

#include <doctest/doctest.h>

#include <filesystem>
#include <string>
#include <string_view>
#include <vector>

#include "diagnostics.hpp"
#include "sim/scenario/reader.hpp"

using namespace kraftsim::scenario;

namespace {

/// The warnings about a scenario with `body` on its second line.
std::vector<Diagnostic> warnings_in(std::string_view body) {
  const std::string text = R"({"version": 1, "description": "d", "duration": "60s",)" "\n" + std::string(body) + "}";
  ReadOptions options;
  options.simulation_warnings = false;  // test_scenario_warnings.py covers those
  auto found = read_text(text, "scenarios/x.json", options).warnings;
  for (const Diagnostic& one : found) CHECK(one.is_warning);
  return found;
}

/// The same warnings as text, without the path.
std::string said(std::string_view body) {
  std::string all;
  for (const Diagnostic& warning : warnings_in(body)) {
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
        "2:78: warning: /cluster/controllers/config/controller.quorum.fetch.timeout.ms: controller:1 has a fetch "
        "timeout of 500ms, but an idle leader's Fetch response takes 500.27ms (a wait of 500ms for new records plus a "
        "round trip of 270us); set controller.quorum.fetch.timeout.ms above 501");
  CHECK(said(controllers(R"("controller.quorum.fetch.timeout.ms": 501)")).empty());
  // A leader that writes more often than that is never quiet for so long.
  const std::string busy = R"("controller.quorum.fetch.timeout.ms": 300, "metadata.max.idle.interval.ms": 100)";
  CHECK(said(controllers(busy)).empty());
  // Of the network, if the file says no more than that.
  const auto slow = warnings_in(R"("network": {"latency": "800ms"})");
  REQUIRE_FALSE(slow.empty());  // other timeouts are too short as well
  CHECK(reports({slow.front()}, {2, 12, "/network"}, {"controller:1", "fetch timeout of 2s"}));
}

TEST_CASE("a tree that a new ZooKeeper leader cannot write in time") {
  const std::string many = R"("coordination": "zookeeper", "cluster": {"brokers": {"count": 3},
    "topics": [{"count": 20000, "partitions": 150}], "zookeeper": {"config": {"initLimit": )";
  CHECK(reports(warnings_in(many + "10}}}"), {3, 0, "/cluster/zookeeper/config/initLimit"},
                {"cannot elect a leader", "zookeeper:1", "37s", "6060007 znodes", "30s", "initLimit to at least 26"}));
  CHECK(said(many + "13}}}").empty());
}

TEST_CASE("an election time-out of less than three round trips to a majority") {
  const std::string far = R"("network": {"links": [{"from": "controller:3", "to": "*", "both": true,
    "latency": "70ms"}]}, "cluster": {"nodes": {)";
  CHECK(reports(warnings_in(far + R"("controller:3": {"config": {"controller.quorum.election.timeout.ms": 419}}}})"),
                {3, 118, "/cluster/nodes/controller:3/config/controller.quorum.election.timeout.ms"},
                {"controller:3", "419ms", "140ms", "controller.quorum.election.timeout.ms to at least 420"}));
  CHECK(said(far + R"("coordinator:3": {"config": {"controller.quorum.election.timeout.ms": 420}}}})").empty());
  CHECK(said(far + R"("controller:2": {"config": {"controller.quorum.election.timeout.ms": 100}}}})").empty());
}

TEST_CASE("a request time-out below the time that a connection and an answer take") {
  const std::string slow = R"("network": {"connection": {"negotiation": "2s"}})";
  CHECK(reports(warnings_in(slow), {2, 12, "/network"},
                {"controller:1", "of 2s", "2.00027s", "270us", "controller.quorum.request.timeout.ms above 2001"}));
  CHECK(said(slow + "," + R"("cluster": {"controllers": {"config": {"controller.quorum.request.timeout.ms": 2001}},
    "brokers": {"config": {"controller.quorum.request.timeout.ms": 2001}}})").empty());
}

TEST_CASE("a request timeout that an idle Fetch outlasts") {
  CHECK(reports(warnings_in(controllers(R"("controller.quorum.request.timeout.ms": 500)")),
                {2, 80, "/cluster/controllers/config/controller.quorum.request.timeout.ms"},
                {"controller:1", "of 500ms", "500.27ms", "controller.quorum.request.timeout.ms above 501"}));
  CHECK(said(controllers(R"("controller.quorum.request.timeout.ms": 501)")).empty());
}

TEST_CASE("two heartbeats longer than a session") {
  CHECK(reports(warnings_in(brokers(R"("broker.heartbeat.interval.ms": 4501)")),
                {2, 68, "/cluster/brokers/config/broker.heartbeat.interval.ms"},
                {"fence broker:1", "9.002s", "is 9s", "broker.heartbeat.interval.ms to at most 4500"}));
  CHECK(said(brokers(R"("broker.heartbeat.interval.ms": 4500)")).empty());
}

TEST_CASE("a heartbeat that is given up before it can be answered") {
  const std::string far =
      R"("network": {"links": [{"from": "broker:2", "to": "*", "both": true, "latency": "50ms"}]}, )";
  CHECK(reports(warnings_in(far + brokers(R"("broker.heartbeat.interval.ms": 100)")),
                {2, 158, "/cluster/brokers/config/broker.heartbeat.interval.ms"},
                {"broker:2", "timeout of 100ms", "takes 100ms", "broker.heartbeat.interval.ms above 100"}));
  CHECK(said(far + brokers(R"("broker.heartbeat.interval.ms": 101)")).empty());
}

TEST_CASE("a session time-out that differs between brokers and controllers") {
  CHECK(reports(warnings_in(brokers(R"("broker.session.timeout.ms": 18000)")),
                {2, 65, "/cluster/brokers/config/broker.session.timeout.ms"},
                {"broker:1", "18s", "controller:1 has 9s", "the controllers' value"}));
  // Before Kafka 4.1, a broker derives the timeout of its heartbeats from its own value.
  CHECK(said(controllers(R"("broker.session.timeout.ms": 18000)")).empty());
  CHECK(reports(warnings_in(controllers(R"("broker.session.timeout.ms": 18000)") + R"(, "kafka": "4.0")"),
                {2, 69, "/cluster/controllers/config/broker.session.timeout.ms"},
                {"broker:1 has a session timeout of 9s"}));
  CHECK(said(R"("cluster": {"controllers": {"config": {"broker.session.timeout.ms": 18000}},
                             "brokers": {"config": {"broker.session.timeout.ms": 18000}}})").empty());
}

TEST_CASE("a ZooKeeper session that is not granted as it was asked for") {
  const std::string zookeeper = R"("coordination": "zookeeper", )";
  CHECK(reports(warnings_in(zookeeper + brokers(R"("zookeeper.session.timeout.ms": 5999)")),
                {2, 97, "/cluster/brokers/config/zookeeper.session.timeout.ms"},
                {"broker:1", "5.999s", "granted 6s", "6s to 60s", "2 to 20 times tickTime"}));
  CHECK(said(zookeeper + brokers(R"("zookeeper.session.timeout.ms": 6000)")).empty());
  CHECK(reports(warnings_in(zookeeper + R"("cluster": {"zookeeper": {"config": {"tickTime": 500}}})"),
                {2, 79, "/cluster/zookeeper/config/tickTime"}, {"broker:1", "18s", "granted 10s"}));
  CHECK(said(brokers(R"("zookeeper.session.timeout.ms": 1)")).empty());  // nobody asks for it
}

TEST_CASE("expectations that no run can meet") {
  const std::string fault = R"("faults": [{"at": "1s", "crash": {"node": "active_controller"}}], )";
  const std::string both = R"("coordination": ["kraft", "zookeeper"], )";
  CHECK(reports(warnings_in(fault + both + R"("expect": [{"metric": "pre_vote", "max": {"below": "9s"}}])"),
                {2, 118, "/expect/0"}, {"'pre_vote'", "coordination \"zookeeper\"", "\"coordination\": \"kraft\""}));
  CHECK(said(fault + both + R"("expect": [{"metric": "elected", "max": {"below": "9s"}}])").empty());
  CHECK(reports(warnings_in(fault + both + R"("expect": [{"metric": "ensemble_failover", "max": {"below": "9s"}}])"),
                {2, 118, "/expect/0"},
                {"'ensemble_failover'", "coordination \"kraft\"", "\"coordination\": \"zookeeper\""}));
  CHECK(reports(warnings_in(both + R"("expect": [{"metric": "elected", "max": {"below": "9s"}}])"),
                {2, 52, "/expect/0"}, {"'elected'", "failover", "no fault"}));
  CHECK(reports(warnings_in(R"("expect": [{"metric": "operation_latency", "max": {"below": "9s"}}])"),
                {2, 12, "/expect/0"}, {"'operation_latency'", "workload", "\"create_topics\""}));
  const std::string live =
      R"("expect": [{"verdict": "live"}], "faults": [{"at": "10s", "pause": {"node": "*", "for": )";
  CHECK(reports(warnings_in(live + R"("51s"}}])"), {2, 12, "/expect/0"},
                {"after the last fault", "'pause * for 51s'", "61s", "after the end"}));
  CHECK(said(live + R"("49s"}}])").empty());
}

TEST_CASE("files that keep the controllers from working together") {
  CHECK(reports(warnings_in(R"("cluster": {"nodes": {"controller:3": {"cluster_id": "b"}}})"),
                {2, 54, "/cluster/nodes/controller:3/cluster_id"},
                {"b: controller 3; kraftsim-AAAAAAAAAAAAA: controllers 1 and 2 and brokers 1 to 3",
                 "INCONSISTENT_CLUSTER_ID"}));
  CHECK(said(R"("cluster": {"controllers": {"kraft_version": 1}, "nodes": {"broker:1": {"voters": "1@a:9093"}}})")
            .find("lists 1, but the voter set in the log is 1, 2, 3, and the log takes precedence") !=
        std::string::npos);
  CHECK(reports(warnings_in(R"("cluster": {"controllers": {"count": 2}})"), {2, 38, "/cluster/controllers/count"},
                {"two voters"}));
}

TEST_CASE("a request that does not fit into one batch of the log") {
  const std::string cluster = R"("cluster": {"topics": [{"count": 100, "partitions": 1, "replication": 3}]}, )";
  const std::string load = R"("workload": [{"administration": {"every": "10s", "throttle_bytes": )";
  CHECK(said(cluster + load + "90000}}]").find("100 records of 9,000,000 bytes") != std::string::npos);
  CHECK(said(cluster + load + "80000}}]").empty());
}

TEST_CASE("no scenario that comes with kraftsim is warned of, but those that show a mistake") {
  for (const auto& entry : std::filesystem::directory_iterator("scenarios")) {
    if (entry.path().extension() != ".json") continue;
    if (entry.path().stem().string().starts_with("mistake_")) continue;
    for (const Diagnostic& warning : read_file(entry.path()).warnings) FAIL_CHECK(line(warning));
  }
}
