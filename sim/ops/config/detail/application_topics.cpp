// Sources: Kafka's DistributedConfig, Confluent's SchemaRegistryConfig, and the variables of their images.
#include "sim/ops/config/detail/application_topics.hpp"

#include <algorithm>
#include <string>
#include <string_view>

#include "sim/ops/config/addresses.hpp"

namespace kraftsim::tools {
namespace application_topics {
namespace {

struct FactorKey {
  std::string_view application;
  std::string_view key;
  std::string_view variable;
};
constexpr FactorKey kFactorKeys[] = {
    {"Kafka Connect", "offset.storage.replication.factor", "CONNECT_OFFSET_STORAGE_REPLICATION_FACTOR"},
    {"Kafka Connect", "config.storage.replication.factor", "CONNECT_CONFIG_STORAGE_REPLICATION_FACTOR"},
    {"Kafka Connect", "status.storage.replication.factor", "CONNECT_STATUS_STORAGE_REPLICATION_FACTOR"},
    {"Schema Registry", "kafkastore.topic.replication.factor", "SCHEMA_REGISTRY_KAFKASTORE_TOPIC_REPLICATION_FACTOR"},
};

bool names_a_node(const Properties& environment, const Deployment& deployment) {
  for (const auto& [name, value] : environment) {
    if (!name.ends_with("BOOTSTRAP_SERVERS")) continue;
    for (const std::string& address : split_list(value)) {
      const std::string host = address_host(address);
      const auto has_host = [&](const Deployment::Node& node) { return std::ranges::count(node.hosts, host) > 0; };
      if (std::ranges::any_of(deployment.nodes, has_host)) return true;
    }
  }
  return false;
}

}  // namespace
}  // namespace application_topics

void add_application_topics(const Properties& settings, bool uses_this_cluster, Deployment& deployment) {
  for (const auto& [application, key, variable] : application_topics::kFactorKeys) {
    const std::int64_t replicas = config_integer(settings.value(key)).value_or(-1);
    if (replicas < 1) continue;  // -1 selects the brokers' default
    deployment.application_topics.push_back({application, key, replicas, settings.origin(key), uses_this_cluster});
  }
}

void add_application_topics_of_container(const Properties& environment, Deployment& deployment) {
  Properties settings;
  for (const auto& [application, key, variable] : application_topics::kFactorKeys) {
    if (environment.contains(variable))
      settings.set(std::string(key), environment.value(variable), environment.origin(variable));
  }
  if (settings.empty()) return;
  add_application_topics(settings, application_topics::names_a_node(environment, deployment), deployment);
}

}  // namespace kraftsim::tools
