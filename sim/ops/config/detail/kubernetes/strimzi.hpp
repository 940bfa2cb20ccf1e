// Reads the custom resources of the Strimzi operator, in API versions v1alpha1 to v1.
// A cluster is a Kafka resource with the node pools and topics that carry its label.
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "sim/ops/config/detail/kubernetes/cluster_builder.hpp"
#include "sim/ops/config/detail/kubernetes/resources.hpp"

namespace kraftsim::tools::operators {

/// Returns the resource that defines the cluster, or nullptr if there are at most topics. Throws FileError.
const Resource* read_strimzi(const ResourceSet& resources, Deployment& deployment);

/// A KafkaNodePool, or the brokers of a Kafka resource without pools.
struct StrimziPool {
  std::string name{};
  const Resource* resource = nullptr;
  const Yaml* spec = nullptr;  // with replicas, storage and template
  bool is_broker = false;
  bool is_controller = false;
  std::vector<std::int32_t> ids{};
  std::set<std::int32_t> guessed_ids{};  // those of `ids` that neither the status nor an annotation gives
};

struct StrimziCluster {
  std::string name{};           // as part of host names
  const Yaml* kafka = nullptr;  // an empty value if the input has only pools
  std::optional<Release> release{};
  MetadataMode mode = MetadataMode::kKraft;
  bool are_brokers_migrated = false;
  std::vector<StrimziPool> pools{};
};

/// Without ids.
[[nodiscard]] StrimziPool read_node_pool(const Resource& resource);
void assign_node_ids(std::vector<StrimziPool>& pools, Deployment& deployment);

/// Whether the operator is release 0.48 or later, or 0.49 or later; nothing if the resources do not show it.
enum class StrimziRelease : std::uint8_t { k048 = 48, k049 = 49 };
[[nodiscard]] std::optional<bool> is_strimzi_since(StrimziRelease release, const StrimziCluster& cluster);

/// spec.kafka.config and spec.zookeeper.config, without the keys that the operator discards.
[[nodiscard]] Properties strimzi_kafka_config(const StrimziCluster& cluster, Deployment& deployment);
[[nodiscard]] Properties strimzi_zookeeper_config(const StrimziCluster& cluster, Deployment& deployment);

void add_strimzi_nodes(const StrimziCluster& cluster, Deployment& deployment);

}  // namespace kraftsim::tools::operators
