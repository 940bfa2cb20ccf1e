// Reads the custom resources of Confluent for Kubernetes.
// A cluster is a Kafka resource with the KRaftController or Zookeeper resource that it depends on.
#pragma once

#include "sim/ops/config/detail/kubernetes/resources.hpp"

namespace kraftsim::tools::operators {

/// Returns the Kafka resource, or nullptr if there is none. Throws FileError.
const Resource* read_confluent(const ResourceSet& resources, Deployment& deployment);

struct ConfluentCluster {
  const Resource* kafka = nullptr;
  const Resource* controller = nullptr;  // nullptr in ZooKeeper mode
  const Resource* zookeeper = nullptr;   // nullptr in KRaft mode, or if the ensemble is not in the input
  bool uses_zookeeper = false;
};

void add_confluent_nodes(const ConfluentCluster& cluster, Deployment& deployment);

}  // namespace kraftsim::tools::operators
