// Passes Kubernetes resources to the reader of their operator or workload, and checks that they describe one
// cluster.
#include <algorithm>
#include <set>

#include <fmt/format.h>

#include "sim/ops/config/detail/kubernetes/confluent.hpp"
#include "sim/ops/config/detail/kubernetes/fields.hpp"
#include "sim/ops/config/detail/kubernetes/helm.hpp"
#include "sim/ops/config/detail/kubernetes/strimzi.hpp"
#include "sim/ops/config/detail/kubernetes/workloads.hpp"
#include "sim/ops/config/detail/readers.hpp"
#include "sim/ops/config/input_format.hpp"
#include "sim/ops/log_file.hpp"

namespace kraftsim::tools {
namespace operators {
namespace {

struct UnsupportedOperator {
  std::string_view group;  // a part of the API group
  std::string_view kind;
  std::string_view name;
};
constexpr UnsupportedOperator kUnsupportedOperators[] = {
    {"banzaicloud.io", "KafkaCluster", "Koperator"},
    {"stackable.tech", "KafkaCluster", "the Stackable operator"},
    {"kubedb.com", "Kafka", "KubeDB"},
    {"cluster.confluent.com", "KafkaCluster", "Confluent Operator 1.x"},
    {"eventstreams.ibm.com", "EventStreams", "IBM Event Streams"},
    {"aiven.io", "Kafka", "the Aiven operator"},
    {"kafka.aws.", "Cluster", "Crossplane for Amazon MSK"},
    {"kafka.services.k8s.aws", "Cluster", "AWS Controllers for Kubernetes for Amazon MSK"},
};

void reject_if_unsupported(const Resource& resource) {
  if (contains(resource.group, "redpanda") && (resource.kind == "Redpanda" || resource.kind == "Cluster")) {
    reject(resource.origin(), fmt::format("{} is a Redpanda cluster, which has its own control plane; expected an "
                                          "Apache Kafka cluster",
                                          resource.title()));
  }
  std::string name;
  if ((resource.kind == "Kafka" || resource.kind == "KafkaCluster") && resource.group != kStrimziGroup &&
      resource.group != kConfluentGroup) {
    name = fmt::format("an unknown operator ({})", resource.yaml->text_at({"apiVersion"}));
  }
  for (const UnsupportedOperator& known : kUnsupportedOperators) {
    if (contains(resource.group, known.group) && resource.kind == known.kind) name = known.name;
  }
  if (name.empty()) return;
  reject(resource.origin(), fmt::format("{} is a resource of {}; expected Strimzi or Confluent for Kubernetes. Supply "
                                        "each node's server.properties. For a running cluster, {}",
                                        resource.title(), name, kSupplyResolvedSettings));
}

bool is_kustomization(const Yaml& document) {
  if (const std::string kind = document.text_at({"kind"}); !kind.empty()) {
    return document.text_at({"apiVersion"}).starts_with("kustomize.config.k8s.io/") ||
           (kind == "Kustomization" && field(document, {"spec"}) == nullptr);
  }
  return std::ranges::any_of(FieldPath{"resources", "bases"}, [&](std::string_view key) {
    const auto& items = section(document, {key}).items;
    return !items.empty() && items.front().kind == Yaml::Kind::kText;
  });
}

[[noreturn]] void reject_kustomization(const Yaml& document) {
  reject(document.origin, "expected Kubernetes resources, got a Kustomization; supply the output of `kustomize build`");
}

/// A Kustomization that only lists files can be ignored if the files are given too.
void check_kustomization(const Yaml& document) {
  for (const auto& [key, value] : document.entries) {
    const bool changes_resources = key.starts_with("patches") || key == "replicas" || key == "images" ||
                                   key == "replacements" || key == "components" || key == "helmCharts";
    if (changes_resources) reject_kustomization(document);
  }
}

bool runs_pods(const Resource& resource) {
  constexpr std::string_view kKinds[] = {"DaemonSet",  "Deployment",  "DeploymentConfig",      "Pod",
                                         "ReplicaSet", "StatefulSet", "ReplicationController", "StrimziPodSet",
                                         "Job",        "CronJob"};
  return std::ranges::count(kKinds, resource.kind) > 0;
}

bool belongs_to_operator(const Resource& resource) {
  const auto is_operator = [](const Yaml& owner) {
    const std::string version = owner.text_at({"apiVersion"});
    return contains(version, "strimzi.io/") || version.starts_with(kConfluentGroup);
  };
  return !resource.label("strimzi.io/kind").empty() || !resource.label("platform.confluent.io/type").empty() ||
         std::ranges::any_of(section(*resource.yaml, {"metadata", "ownerReferences"}).items, is_operator);
}

bool is_read_by_operator(const Resource& resource) {
  constexpr std::string_view kKinds[] = {"Kafka",           "KafkaNodePool",     "KafkaTopic",
                                         "KRaftController", "KRaftMigrationJob", "Zookeeper"};
  return (resource.group == kStrimziGroup || resource.group == kConfluentGroup) &&
         std::ranges::count(kKinds, resource.kind) > 0;
}

class KubernetesReader {
 public:
  KubernetesReader(const std::vector<Yaml>& documents, Deployment& deployment)
      : deployment_(deployment), resources_(documents, deployment) {}

  void read() {
    const std::size_t earlier_nodes = deployment_.nodes.size();
    for (const Resource& resource : resources_.all()) reject_if_unsupported(resource);
    for (const Resource& resource : resources_.all()) {
      if (resource.kind == "Kafka" && is_read_by_operator(resource)) claim(&resource);
    }
    claim(read_strimzi(resources_, deployment_));
    claim(read_confluent(resources_, deployment_));
    read_other_resources();
    if (deployment_.nodes.size() > earlier_nodes) {
      const bool is_chart =
          cluster_ == nullptr && std::ranges::any_of(resources_.of("apps", "StatefulSet"),
                                                     [](const Resource* each) { return is_rendered_by_helm(*each); });
      if (is_chart) deployment_.manager = Deployment::Manager::kHelmChart;
      return;
    }
    for (const Resource& resource : resources_.all()) {
      if (installs_kafka_chart(resource)) {
        reject(resource.origin(), fmt::format("{} installs a Helm chart; {}. For a running cluster, {}",
                                              resource.title(), kSupplyRenderedChart, kSupplyResolvedSettings));
      }
      if (is_kustomization(*resource.yaml)) reject_kustomization(*resource.yaml);
      const bool is_kafka =
          resource.label("strimzi.io/kind") == "Kafka" || resource.label("platform.confluent.io/type") == "kafka";
      if (!is_kafka || !runs_pods(resource)) continue;
      reject(resource.origin(),
             fmt::format("{} is generated by an operator; supply the operator's resources instead: `kubectl get "
                         "kafka,{}{} -o yaml`",
                         resource.title(),
                         resource.label("strimzi.io/kind").empty() ? "kraftcontroller,zookeeper" : "kafkanodepool",
                         resource.namespace_option()));
    }
  }

 private:
  void claim(const Resource* cluster) {
    if (cluster == nullptr || cluster == cluster_) return;
    if (cluster_ != nullptr) {
      reject_two_clusters(cluster->origin(), cluster_->title_with_origin(), cluster->title_with_origin());
    }
    cluster_ = cluster;
  }

  void read_other_resources() {
    std::vector<const Yaml*> plain;
    std::set<std::string> unrelated;
    bool has_workload = false;
    for (const Resource& resource : resources_.all()) {
      if (&resource == cluster_ || is_read_by_operator(resource)) continue;
      if (is_kustomization(*resource.yaml)) check_kustomization(*resource.yaml);
      const bool is_generated = belongs_to_operator(resource);
      if (!is_generated) plain.push_back(resource.yaml);
      has_workload = has_workload || (!is_generated && runs_pods(resource));
      const bool supports_workloads =
          resource.kind == "ConfigMap" || resource.kind == "Service" || resource.kind == "Secret";
      if (cluster_ != nullptr || is_generated || !(runs_pods(resource) || supports_workloads)) {
        unrelated.insert(resource.kind);
      }
    }
    if (has_workload && cluster_ == nullptr) read_containers(containers_of_workloads(plain, deployment_), deployment_);
    if (has_workload && cluster_ != nullptr) read_helpers(plain);
    if (unrelated.empty()) return;
    deployment_.ignore("Kubernetes resources that do not define the cluster",
                       name_list(std::vector<std::string>(unrelated.begin(), unrelated.end())));
  }

  /// Workloads beside an operator's cluster can act on it, but must not be a second cluster.
  void read_helpers(const std::vector<const Yaml*>& workloads) {
    Deployment other;
    std::vector<Container> containers;
    try {
      containers = containers_of_workloads(workloads, other);
      read_containers(containers, other, ContainerReading::kServersOnly);
    } catch (const FileError&) {
      if (containers.empty())
        deployment_.ignore("workloads beside the cluster that cannot be read", {}, {}, kWithholdsPass);
    }
    if (!other.nodes.empty())
      reject_two_clusters(other.nodes.front().origin, cluster_->title_with_origin(), other.nodes.front().from);
    for (Container& container : containers) container.is_task = true;
    read_containers(containers, deployment_);
  }

  Deployment& deployment_;
  ResourceSet resources_;
  const Resource* cluster_ = nullptr;
};

bool has_resource_fields(const Yaml& document) {
  const std::string kind = document.text_at({"kind"});
  const auto has = [&](std::string_view key) { return document.entries.contains(key); };
  return !kind.empty() && (kind.starts_with("Kafka") ||
                           std::ranges::any_of(FieldPath{"apiVersion", "metadata", "spec", "data", "items"}, has));
}

}  // namespace
}  // namespace operators

bool is_kubernetes_resource(const Yaml& document) {
  if (!document.items.empty()) return std::ranges::all_of(document.items, operators::has_resource_fields);
  return operators::has_resource_fields(document) || operators::is_kustomization(document);
}

void read_kubernetes(const std::vector<Yaml>& resources, Deployment& deployment) {
  for (const Yaml& document : resources) {
    if (operators::is_kustomization(document) && document.text_at({"kind"}).empty()) {
      operators::reject_kustomization(document);
    }
  }
  operators::KubernetesReader(resources, deployment).read();
}

}  // namespace kraftsim::tools
