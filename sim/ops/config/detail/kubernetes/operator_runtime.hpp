// The probes, grace periods and volumes of the pods that operators generate.
// Each function returns what all pods of one group have in common.
#pragma once

#include "sim/ops/config/detail/kubernetes/pod_labels.hpp"
#include "sim/ops/config/node_runtime.hpp"
#include "sim/ops/config/yaml.hpp"

namespace kraftsim::tools::operators {

/// `kafka` is spec.kafka, `pod` the pod template, and `volume` the storage that holds the metadata log.
[[nodiscard]] NodeRuntime strimzi_kafka_runtime(const Yaml& kafka, const Yaml& pod, const PodLabels& labels,
                                                const Yaml& volume, bool is_broker, bool uses_kraft);
[[nodiscard]] NodeRuntime strimzi_zookeeper_runtime(const Yaml& spec, const PodLabels& labels);
/// `spec` is spec.kafka, spec.zookeeper or the spec of a node pool.
void add_strimzi_jvm_options(NodeRuntime& runtime, const Yaml& spec);
/// `spec` is spec.kafka or spec.zookeeper. The `jvmOptions` and `resources` of a node `pool` replace its own.
void check_strimzi_heap(NodeRuntime& runtime, const Yaml& spec, const Yaml& pool);

/// `resource` is a Kafka, KRaftController or Zookeeper resource of Confluent for Kubernetes.
[[nodiscard]] NodeRuntime confluent_runtime(const Yaml& resource);

}  // namespace kraftsim::tools::operators
