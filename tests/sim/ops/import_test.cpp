// What people have of a cluster, in whatever form, becomes a scenario of the same shape; what is wrong is said with its
// place; what is secret is never said.
#include "sim/ops/import/import.hpp"

#include <filesystem>
#include <fstream>
#include <string>
#include <string_view>
#include <vector>

#include <doctest/doctest.h>
#include <fmt/format.h>

#include "sim/ops/config/containers/container.hpp"
#include "sim/ops/config/role_settings.hpp"
#include "sim/ops/log_file.hpp"
#include "sim/ops/quorum/detail/quorum_output.hpp"
#include "sim/scenario/names.hpp"
#include "sim/scenario/reader.hpp"

namespace kraftsim::tools {
namespace {

namespace fs = std::filesystem;

/// A folder that goes with the test.
class Folder {
 public:
  Folder() { fs::create_directories(path_); }
  ~Folder() { fs::remove_all(path_); }
  Folder(const Folder&) = delete;
  Folder& operator=(const Folder&) = delete;
  fs::path write(const char* name, std::string_view text) const {
    std::ofstream(path_ / name) << text;
    return path_ / name;
  }

 private:
  fs::path path_ = fs::temp_directory_path() / "kraftsim_import_test";
};

struct Result {
  cluster::ClusterSpec cluster;
  std::string all;  // whatever is printed
};

Result import(const std::vector<fs::path>& paths, bool anonymous = false) {
  const Imported imported = import_cluster(paths, {.anonymous = anonymous});
  Result result{scenario::read_text(imported.scenario, "imported.json").clusters[0], imported.scenario};
  result.all += imported.report;
  for (const std::string& note : imported.notes) result.all += note + "\n";
  for (const Problem& problem : imported.problems) result.all += text(problem);
  return result;
}

constexpr std::string_view kCompose = R"(x-common: &common
  KAFKA_CONTROLLER_QUORUM_VOTERS: 1@controller-1:9093,2@controller-2:9093,3@controller-3:9093
  KAFKA_CONTROLLER_LISTENER_NAMES: CONTROLLER
  KAFKA_BROKER_SESSION_TIMEOUT_MS: ${SESSION:-${OTHER:-7000}}
  KAFKA_SSL_KEYSTORE_PASSWORD: hunter2
  KAFKA_LISTENER_NAME_SASL__SSL_SCRAM___SHA___256_SASL_JAAS_CONFIG: 'ScramLoginModule required password="hunter2";'
services:
  controller-1:
    environment: {<<: *common, KAFKA_NODE_ID: 1, KAFKA_PROCESS_ROLES: controller}
  controller-2:
    environment: {<<: [*common], KAFKA_NODE_ID: 2, KAFKA_PROCESS_ROLES: controller}
  controller-3:
    environment: {<<: *common, KAFKA_NODE_ID: 3, KAFKA_PROCESS_ROLES: controller, KAFKA_BROKER_SESSION_TIMEOUT_MS: 8000}
  kafka-1: &broker
    environment:
      - KAFKA_NODE_ID=4
      - KAFKA_PROCESS_ROLES=broker
      - KAFKA_BROKER_RACK=paris
      - KAFKA_CONTROLLER_LISTENER_NAMES=CONTROLLER
      - KAFKA_CONTROLLER_QUORUM_VOTERS=1@controller-1:9093,2@controller-2:9093,3@controller-3:9093
  kafka-2:
    <<: *broker
    environment: {<<: *common, KAFKA_NODE_ID: 5, KAFKA_PROCESS_ROLES: broker, KAFKA_BROKER_RACK: rome}
  ui:
    image: kafka-ui
    environment: {KAFKA_CLUSTERS_0_NAME: main}
)";

constexpr std::string_view kStrimzi = R"(apiVersion: kafka.strimzi.io/v1
kind: KafkaNodePool
metadata: {name: controllers}
spec: {replicas: 5, roles: [controller]}
---
kind: KafkaNodePool
metadata: {name: brokers}
spec: {replicas: 4, roles: [broker]}
---
kind: Kafka
metadata: {name: acme}
spec:
  kafka:
    rack: {topologyKey: topology.kubernetes.io/zone}
    config: {broker.session.timeout.ms: 12000, default.replication.factor: 3}
---
kind: KafkaTopic
spec: {partitions: 12}
---
kind: Secret
data: {password: aHVudGVyMg==}
)";

TEST_CASE("a docker-compose file: anchors, merges, defaults, maps and lists; who differs is an exception") {
  const Folder folder;
  const Result result = import({folder.write("compose.yaml", kCompose)});
  REQUIRE(result.cluster.coordinators.size() == 3);
  REQUIRE(result.cluster.brokers.size() == 2);
  CHECK(!result.cluster.combined);
  CHECK(result.cluster.coordinators[0].config.at("broker.session.timeout.ms") == 7000);
  CHECK(result.cluster.coordinators[2].config.at("broker.session.timeout.ms") == 8000);
  CHECK(result.cluster.brokers[1].rack == "rome");
}

TEST_CASE("variables come from .env, and a later docker-compose file adds to the one before it") {
  const Folder folder;
  folder.write(".env", "SESSION=11000\n");
  const fs::path more = folder.write("override.yaml", "services: {kafka-2: {environment: [KAFKA_BROKER_RACK=oslo]}}");
  const Result result = import({folder.write("compose.yaml", kCompose), more});
  CHECK(result.cluster.coordinators[0].config.at("broker.session.timeout.ms") == 11000);
  CHECK(result.cluster.brokers[1].rack == "oslo");
}

TEST_CASE("Strimzi's resources: pools, settings, zones and topics") {
  const Folder folder;
  const Result result = import({folder.write("kafka.yaml", kStrimzi)});
  CHECK(result.cluster.coordinators.size() == 5);
  REQUIRE(result.cluster.brokers.size() == 4);
  CHECK(result.cluster.brokers[0].rack == result.cluster.brokers[3].rack);
  CHECK(result.cluster.coordinators[0].config.at("broker.session.timeout.ms") == 12000);
  REQUIRE(result.cluster.topics.size() == 1);
  CHECK(result.cluster.topics[0].partitions == 12);
  CHECK(result.cluster.topics[0].replication == 3);
}

TEST_CASE("what kafka-metadata-quorum printed, old and new") {
  const Folder folder;
  const Result old = import({folder.write("status.txt",
                                          "ClusterId:  x\nCurrentVoters:          [1,2,3,4,5]\n"
                                          "CurrentObservers:       [6,7]\n")});
  CHECK(old.cluster.coordinators.size() == 5);
  CHECK(old.cluster.brokers.size() == 2);
  CHECK(old.cluster.kraft_version == 0);

  const Result combined =
      import({folder.write("replication.txt",
                           "NodeId\tDirectoryId\tLogEndOffset\tLag\tLastFetchTimestamp\tLastCaughtUpTimestamp\tStatus\n"
                           "1\tXITuaUenT7CIIhvqJayvyQ\t90\t0\t6 ms ago\t6 ms ago\tLeader\n"
                           "2\tIhjOR7swo0p-u9P6aRFS_w\t90\t0\t8 ms ago\t8 ms ago\tFollower\n\n$ \n")});
  CHECK(combined.cluster.combined);  // nobody observes, so the voters are the brokers
  CHECK(combined.cluster.brokers.size() == 2);
  CHECK(combined.cluster.kraft_version == 1);
  CHECK(combined.all.find("problem: the quorum has two voters") != std::string::npos);
}

TEST_CASE("our own words are read back") {
  const Quorum quorum{.nodes = {}, .voters = {{kraft::NodeId(1), "XITuaUenT7CIIhvqJayvyQ", {"CONTROLLER://a:9093"}}}};
  const DescribedQuorum read = read_quorum_output({decode_input("status.txt", status(quorum))});
  REQUIRE(read.voters.size() == 1);
  CHECK(read.voters[0].directory_id == quorum.voters[0].directory_id);
  CHECK(read.voters[0].endpoints == quorum.voters[0].endpoints);
}

TEST_CASE("several together: what runs counts more than what was written to set it up") {
  const Folder folder;
  const fs::path output = folder.write("status.txt", "CurrentVoters: [1,2,3,9,10]\nCurrentObservers: [4,5]\n");
  const Result result = import({folder.write("compose.yaml", kCompose), output});
  CHECK(result.cluster.coordinators.size() == 5);
  CHECK(result.cluster.brokers.size() == 2);
  CHECK(result.cluster.coordinators[4].config.at("broker.session.timeout.ms") == 7000);
}

TEST_CASE("of a role without files, the others' settings are taken; new topics are made as the cluster makes them") {
  const Folder folder;
  const Result result = import({folder.write("controller.properties",
                                             "process.roles=controller\nbroker.id=7\n"
                                             "broker.heartbeat.interval.ms=700\n"
                                             "default.replication.factor=9\n")});
  CHECK(result.cluster.brokers[0].config.at("broker.heartbeat.interval.ms") == 700);
  CHECK(result.cluster.workload.create_topics[0].replication == 3);  // there are no more brokers
  CHECK(result.cluster.ids.controllers.front() == 7);
}

TEST_CASE("the addresses of the controllers say how many there are, where settings are of some of them") {
  const Folder folder;
  const std::string address = "controller.quorum.bootstrap.servers=c1:9093,c2:9093,c3:9093,c4:9093,c5:9093\n";
  const fs::path broker = folder.write("b.properties", "process.roles=broker\nnode.id=1\n" + address);
  const fs::path controller = folder.write("c.properties", "process.roles=controller\nnode.id=101\n" + address);
  for (const std::vector<fs::path>& paths : {std::vector{broker}, std::vector{broker, controller}}) {
    const Result result = import(paths);
    CHECK(result.cluster.coordinators.size() == 5);
    CHECK(result.all.find("lists 5 controllers") != std::string::npos);
  }
  const fs::path both = folder.write("a.properties", "process.roles=broker,controller\nnode.id=1\n" + address);
  CHECK(import({both}).cluster.brokers.size() == 5);
  // A name that stands for all of them says nothing.
  const fs::path one = folder.write("d.properties", "process.roles=broker\nnode.id=1\n"
                                                    "controller.quorum.bootstrap.servers=controllers:9093\n");
  CHECK(import({one}).all.find("controllers is not specified; assuming three") != std::string::npos);
}

TEST_CASE("brokers with zookeeper.connect and no role run with ZooKeeper; their settings are its") {
  const Folder folder;
  const Result result = import({folder.write("a.properties",
                                             "broker.id=7\n"
                                             "zookeeper.connect=z1:2181,z2:2181,z3:2181,z4:2181,z5:2181/kafka\n"
                                             "zookeeper.session.timeout.ms=6000\n")});
  CHECK(result.cluster.coordination == cluster::Coordination::kZookeeper);
  CHECK(result.cluster.coordinators.size() == 5);
  CHECK(result.cluster.brokers[0].config.at("zookeeper.session.timeout.ms") == 6000);
}

TEST_CASE("what topics and disks have of their own comes along") {
  const Folder folder;
  const Result result = import({folder.write("kafka.yaml", R"(kind: KafkaNodePool
spec: {replicas: 3, roles: [broker, controller], storage: {type: jbod, volumes: [{id: 0}, {id: 1}]}}
---
kind: KafkaTopic
spec: {partitions: 4, replicas: 3, config: {min.insync.replicas: 2}}
---
kind: KafkaTopic
spec: {partitions: 4, replicas: 3}
)")});
  REQUIRE(result.cluster.topics.size() == 2);
  CHECK(result.cluster.topics[0].min_insync == 0);
  CHECK(result.cluster.topics[1].min_insync == 2);
  CHECK(result.cluster.brokers[2].log_dirs == 2);
}

TEST_CASE("the release of Kafka is that of the images, or what Strimzi is told") {
  CHECK(release_of_image("apache/kafka:3.6.2", {}).value_or(Release()).series() == "3.6");
  CHECK(release_of_image("confluentinc/cp-kafka:7.6.1-1-ubi8", {}).value_or(Release()).series() == "3.6");
  CHECK(!release_of_image("registry:5000/kafka", {}));
  CHECK(!release_of_image("apache/kafka:latest", {}));
  const Folder folder;
  const std::string text = R"({kind: KafkaNodePool, spec: {replicas: 3, roles: [broker, controller]}}
---
{kind: Kafka, spec: {kafka: {version: 3.6.1}}}
)";
  CHECK(import({folder.write("kafka.yaml", text)}).all.find(R"("kafka": "3.6")") != std::string::npos);
}

TEST_CASE("whoever has other voters in its settings has them in the scenario, too") {
  const Folder folder;
  const auto controller = [&](int id, const std::string& voters) {
    return folder.write(fmt::format("{}.properties", id).c_str(),
                        fmt::format("process.roles=controller\nnode.id={}\ncontroller.listener.names=CONTROLLER\n"
                                    "listeners=CONTROLLER://:9093\ncontroller.quorum.voters={}\n",
                                    id, voters));
  };
  const std::string agreed = "11@a:9093,12@b:9093,13@c:9093";
  const Result result = import({controller(11, agreed), controller(12, agreed), controller(13, "12@b:9093,13@c:9093")});
  REQUIRE(result.cluster.coordinators.size() == 3);
  CHECK(!result.cluster.coordinators[0].voters);
  REQUIRE(result.cluster.coordinators[2].voters);
  CHECK(result.cluster.coordinators[2].voters->size() == 2);
  CHECK(result.cluster.coordinators[2].voters->front().id == kraft::NodeId(2));
  // Each finds itself at localhost; three ports of one machine are three controllers.
  const auto has_own = [](const Result& read) { return read.cluster.coordinators[0].voters.has_value(); };
  for (const bool anonymous : {false, true}) {
    CHECK(has_own(import({controller(1, "1@localhost:9093,2@localhost:9093,3@localhost:9093")}, anonymous)));
    CHECK(!has_own(import({controller(1, "1@localhost:9093,2@localhost:9094,3@localhost:9095")}, anonymous)));
  }
}

TEST_CASE("a simulated key is read from a node's file exactly if it is documented as Kafka's") {
  for (const auto& [mode, key] : scenario::known_keys()) {
    if (key.role != cluster::KeyRole::kBroker && key.role != cluster::KeyRole::kController) continue;
    CAPTURE(key.name);
    const auto says = [what = key.what](std::string_view text) { return what.find(text) != std::string_view::npos; };
    CHECK(name_in_files(key).has_value() != (says("Not a Kafka key") || says("not configurable") || says("Feature")));
  }
}

TEST_CASE("mistakes have a place") {
  struct Row {
    const char* text;
    const char* says;
  };
  const Folder folder;
  for (const Row& row : std::vector<Row>{
           {"services: {a: {environment: 7}}", "x.yaml:1: expected environment to be a map"},
           {"services:\n  a: 1\n  a: 2", "x.yaml:3:3: duplicate key \"a\""},
           {"services:\n  a: [1\n", "x.yaml:3:1: invalid YAML"},
           {"a: &a\n  b: *a\n", "x.yaml:1:4: nested more than 100 levels deep; check for a recursive alias"},
           {"services: {a: {<<: 1}}", "x.yaml:1:20: only maps can be merged"},
           {"services:\n  a:\n    env_file: gone.env", "x.yaml:3: the file"},
           {"services: {db: {image: postgres}}", "x.yaml: nothing here describes a cluster"},
           {"services: {a: {environment: {KAFKA_PROCESS_ROLES: z}}}", "x.yaml: a: process.roles: expected broker"},
           {"hello: 1", "x.yaml: expected a file that describes a cluster"},
           {"kind: Kafka", "x.yaml:1: the node count is defined in the KafkaNodePool"},
           {"kind: KafkaNodePool\nspec: {roles: [broker], replicas: many}", "x.yaml:2: replicas: expected a number"},
           {"kind: KafkaNodePool", "x.yaml:1: a KafkaNodePool needs spec.roles"},
       }) {
    CAPTURE(row.text);
    std::string said;
    try {
      static_cast<void>(import_cluster({folder.write("x.yaml", row.text)}));
    } catch (const FileError& error) {
      said = error.what();
    }
    CHECK_MESSAGE(said.find(row.says) != std::string::npos, said);
  }
  CHECK_THROWS_AS(static_cast<void>(import_cluster({folder.write("x.txt", "CurrentVoters: [1,2")})), FileError);
  CHECK_THROWS_AS(static_cast<void>(import_cluster({folder.write("x.txt", "hello")})), FileError);
}

TEST_CASE("secrets are never said, and names only where they may be") {
  const Folder folder;
  const std::vector<fs::path> paths{folder.write("compose.yaml", kCompose)};
  const auto has = [](const Result& result, const char* text) { return result.all.find(text) != std::string::npos; };
  const Result open = import(paths);
  CHECK(has(open, "paris"));
  CHECK(has(open, "ssl.keystore.password"));
  CHECK(!has(open, "hunter2"));
  const Result anonymous = import(paths, true);
  CHECK(has(anonymous, "rack-1"));
  for (const char* name : {"hunter2", "paris", "rome", "controller-1", "kafka-1", "sasl", "compose.yaml"}) {
    CAPTURE(name);
    CHECK(!has(anonymous, name));
  }
}

}  // namespace
}  // namespace kraftsim::tools
