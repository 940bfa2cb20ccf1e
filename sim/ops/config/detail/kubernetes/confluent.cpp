// Finds the resources of one Confluent for Kubernetes cluster, and determines its metadata mode.
// Source: Confluent's documentation and confluentinc/confluent-kubernetes-examples.
#include "sim/ops/config/detail/kubernetes/confluent.hpp"

#include <map>
#include <utility>

#include <fmt/format.h>

#include "sim/ops/config/detail/kubernetes/declared_topics.hpp"
#include "sim/ops/config/detail/kubernetes/fields.hpp"

namespace kraftsim::tools::operators {
namespace {

[[noreturn]] void reject_incomplete(const Resource& resource, std::string_view missing) {
  reject(resource.origin(), fmt::format("{} needs {}, which is not in the input; supply the output of `kubectl get "
                                        "kafka.{},kraftcontroller,zookeeper{} -o yaml`",
                                        resource.title(), missing, kConfluentGroup, resource.namespace_option()));
}

/// The one candidate that matches. An empty name or namespace matches any.
const Resource* referenced(const Resources& candidates, const std::string& name, const std::string& name_space) {
  const Resource* found = nullptr;
  for (const Resource* candidate : candidates) {
    if ((!name.empty() && candidate->name != name) || !candidate->may_be_in(name_space)) continue;
    if (found != nullptr) {
      reject_two_clusters(candidate->origin(), found->title_with_origin(), candidate->title_with_origin());
    }
    found = candidate;
  }
  return found;
}

const Resource* referenced(const Resources& candidates, const Yaml& reference, const Resource& kafka) {
  return referenced(candidates, reference.text_at({"name"}), text_or(reference, {"namespace"}, kafka.name_space));
}

/// An endpoint is NAME[.NAMESPACE[.svc...]]:PORT, optionally after the name of a pod.
const Resource* zookeeper_of(const Resource& kafka, const Resources& candidates) {
  const Yaml& dependency = section(*kafka.yaml, {"spec", "dependencies", "zookeeper"});
  const std::string endpoint = dependency.text_at({"endpoint"});
  if (endpoint.empty()) return referenced(candidates, section(dependency, {"discovery"}), kafka);
  const std::string host = "." + endpoint.substr(0, endpoint.find(':')) + ".";
  Resources named;
  for (const Resource* candidate : candidates) {
    if (contains(host, fmt::format(".{}.{}.", candidate->name, candidate->name_space))) return candidate;
    if (contains(host, fmt::format(".{}.", candidate->name))) named.push_back(candidate);
  }
  return referenced(named, "", kafka.name_space);
}

/// Each region of a multi-region cluster has its own resources, which list the members of all regions.
void reject_if_multi_region(const Resource* resource, std::string_view members) {
  const auto total = std::ssize(list_at(*resource->yaml, {"spec", members}));
  const std::int32_t local = node_count_at(*resource->yaml, {"spec", "replicas"}).value_or(0);
  if (total <= local) return;
  reject(resource->origin(),
         fmt::format("{} has {} of the {} members in spec.{}, so it is one region of a multi-region cluster; supply "
                     "each node's kafka.properties, or the output of `kafka-configs --describe --all`, `kafka-topics "
                     "--describe` and `kafka-metadata-quorum describe --status`",
                     resource->title(), local, total, members));
}

ConfluentCluster resolve_dependencies(const Resource& kafka, const ResourceSet& resources) {
  const Resources controllers = resources.of(kConfluentGroup, "KRaftController");
  const Yaml& dependencies = section(*kafka.yaml, {"spec", "dependencies"});
  const Yaml* controller = field(dependencies, {"kRaftController"});
  const Yaml* controller_reference = &section(dependencies, {"kRaftController", "clusterRef"});
  // Without dependencies, the operator uses the Zookeeper resource in the same namespace.
  bool uses_zookeeper = controller == nullptr || field(dependencies, {"zookeeper"}) != nullptr;

  for (const Resource* job : resources.of(kConfluentGroup, "KRaftMigrationJob")) {
    const Yaml& members = section(*job->yaml, {"spec", "dependencies"});
    if (members.text_at({"kafka", "name"}) != kafka.name) continue;
    const bool is_complete = job->yaml->text_at({"status", "phase"}) == "COMPLETE";
    const bool is_rollback = job->annotation("platform.confluent.io/kraft-migration-trigger-rollback-to-zk") == "true";
    uses_zookeeper = !is_complete || is_rollback;
    controller = is_complete && is_rollback ? nullptr : &members;
    controller_reference = &section(members, {"kRaftController"});
  }

  ConfluentCluster cluster{.kafka = &kafka, .uses_zookeeper = uses_zookeeper};
  if (controller != nullptr) {
    cluster.controller = referenced(controllers, *controller_reference, kafka);
    if (cluster.controller == nullptr) reject_incomplete(kafka, "its KRaftController resource");
  }
  if (uses_zookeeper) {
    cluster.zookeeper = zookeeper_of(kafka, resources.of(kConfluentGroup, "Zookeeper"));
    if (cluster.zookeeper == nullptr && !is_set(dependencies, {"zookeeper", "endpoint"})) {
      reject_incomplete(kafka, "a Zookeeper resource or spec.dependencies.kRaftController");
    }
  }
  return cluster;
}

void read_confluent_topics(const ResourceSet& resources, const Resource* kafka, Deployment& deployment) {
  const Resources rest_classes = resources.of(kConfluentGroup, "KafkaRestClass");
  std::map<std::string, const Yaml*> rest_specs;
  for (const Resource* rest : rest_classes) rest_specs[rest->name] = &section(*rest->yaml, {"spec"});
  std::vector<DeclaredTopic> topics;
  Resources foreign;
  for (const Resource* topic : resources.of(kConfluentGroup, "KafkaTopic")) {
    const Yaml& spec = section(*topic->yaml, {"spec"});
    const auto rest = rest_specs.find(spec.text_at({"kafkaRestClassRef", "name"}));
    const Yaml& target = rest == rest_specs.end() ? spec : *rest->second;
    const Yaml& reference = section(target, {"kafkaClusterRef"});
    const bool is_in_cloud = contains(target.text_at({"kafkaRest", "endpoint"}), "confluent.cloud");
    if (kafka != nullptr &&
        (is_in_cloud || text_or(reference, {"name"}, kafka->name) != kafka->name ||
         !kafka->may_be_in(
             text_or(reference, {"namespace"}, is_set(spec, {"kafkaRestClassRef"}) ? "" : topic->name_space)))) {
      foreign.push_back(topic);
      continue;
    }
    topics.push_back({.name = text_or(spec, {"name"}, topic->name),
                      .origin = topic->origin(),
                      .partitions = field(spec, {"partitionCount"}),
                      .replicas = field(spec, {"replicas"}),
                      .configs = settings_at(spec, {"configs"})});
  }
  ignore_resources(foreign, "topics of another cluster", deployment);
  add_declared_topics(std::move(topics), deployment);
}

}  // namespace

const Resource* read_confluent(const ResourceSet& resources, Deployment& deployment) {
  Resources metadata = resources.of(kConfluentGroup, "KRaftController");
  for (const Resource* resource : metadata) reject_if_multi_region(resource, "controllerQuorumVoters");
  for (const Resource* resource : resources.of(kConfluentGroup, "Zookeeper")) {
    reject_if_multi_region(resource, "peers");
    metadata.push_back(resource);
  }
  const Resource* kafka = referenced(resources.of(kConfluentGroup, "Kafka"), "", "");
  if (kafka != nullptr) {
    const ConfluentCluster cluster = resolve_dependencies(*kafka, resources);
    std::erase(metadata, cluster.controller);
    std::erase(metadata, cluster.zookeeper);
    ignore_resources(metadata, "resources that the Kafka resource does not depend on", deployment);
    add_confluent_nodes(cluster, deployment);
    deployment.manager = Deployment::Manager::kConfluentOperator;
    deployment.settings_place = "spec.configOverrides.server";
  } else if (!metadata.empty()) {
    reject_incomplete(*metadata.front(), "a Kafka resource");
  }
  read_confluent_topics(resources, kafka, deployment);
  return kafka;
}

}  // namespace kraftsim::tools::operators
