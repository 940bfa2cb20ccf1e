// The settings in the config directory of Kafka's distribution that affect the control plane or replication.
// Source: apache/kafka, config/*.properties and config/kraft/*.properties.
#include "sim/ops/config/detail/containers/startup.hpp"

#include "sim/model/spec/keys/keys.hpp"

namespace kraftsim::tools::containers {
namespace {

/// Kafka 4.0 replaced the ZooKeeper-mode config/server.properties with the KRaft one.
bool ships_zookeeper_mode(const Startup& startup) {
  if (startup.release()) return startup.release()->major < 4;
  const Container& container = startup.container();
  return contains(join_words(container.entrypoint) + join_words(container.command), "zookeeper.connect") ||
         std::ranges::any_of(container.environment, [](const auto& each) { return contains(each.first, "ZOOKEEPER"); });
}

}  // namespace

std::optional<Properties> shipped_file(std::string_view path, const Startup& startup) {
  const std::string_view name = base_name(path);
  std::string_view directory = path.substr(0, path.size() - name.size());
  const bool is_in_kraft = directory.ends_with("/kraft/");
  if (is_in_kraft) directory.remove_suffix(std::string_view("kraft/").size());
  const bool is_confluent = startup.image().vendor == Image::Vendor::kConfluent;
  const bool is_installed = directory.ends_with("/config/") && contains(directory, "kafka");
  if (!(is_confluent ? directory == "/etc/kafka/" : is_installed)) return std::nullopt;

  Properties settings;
  const auto set = [&](const std::string& key, std::string text) {
    settings.set(key, std::move(text), Origin::default_of("Kafka's " + std::string(name)));
  };
  if (name == "zookeeper.properties") {
    set("dataDir", is_confluent ? "/var/lib/zookeeper" : "/tmp/zookeeper");
    set("clientPort", "2181");
    return settings;
  }
  if (!is_one_of(name, {"server.properties", "broker.properties", "controller.properties"})) return std::nullopt;
  set("num.partitions", "1");
  set(keys::kOffsetsTopicReplicationFactor.name, "1");
  set("transaction.state.log.replication.factor", "1");
  set("transaction.state.log.min.isr", "1");
  if (name == "server.properties" && !is_in_kraft && ships_zookeeper_mode(startup)) {
    const std::optional<Release>& release = startup.release();
    const bool is_before_2_5 = release && std::pair(release->major, release->minor) < std::pair(2, 5);
    set("broker.id", "0");
    set("log.dirs", is_confluent ? "/var/lib/kafka" : "/tmp/kafka-logs");
    set("zookeeper.connect", "localhost:2181");
    set(keys::kZookeeperConnectionTimeout.name, is_before_2_5 ? "6000" : "18000");
    return settings;
  }
  const bool is_broker = name != "controller.properties";
  const bool is_controller = name != "broker.properties";
  const std::string role = !is_controller ? "broker" : !is_broker ? "controller" : "combined";
  set("process.roles", is_broker && is_controller ? "broker,controller" : role);
  set("node.id", is_controller ? "1" : "2");
  set("log.dirs", "/tmp/kraft-" + role + "-logs");
  set("controller.listener.names", "CONTROLLER");
  set("listeners", !is_controller ? "PLAINTEXT://localhost:9092"
                   : !is_broker   ? "CONTROLLER://:9093"
                                  : "PLAINTEXT://:9092,CONTROLLER://:9093");
  if (is_in_kraft) {
    set("controller.quorum.voters", "1@localhost:9093");
  } else {
    set("controller.quorum.bootstrap.servers", "localhost:9093");
  }
  if (!is_broker && !is_in_kraft) set("advertised.listeners", "CONTROLLER://localhost:9093");
  if (is_broker) {
    set("inter.broker.listener.name", "PLAINTEXT");
    set("advertised.listeners", is_controller && !is_in_kraft ? "PLAINTEXT://localhost:9092,CONTROLLER://localhost:9093"
                                                              : "PLAINTEXT://localhost:9092");
    set("listener.security.protocol.map",
        "CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT,SSL:SSL,SASL_PLAINTEXT:SASL_PLAINTEXT,SASL_SSL:SASL_SSL");
  }
  return settings;
}

}  // namespace kraftsim::tools::containers
