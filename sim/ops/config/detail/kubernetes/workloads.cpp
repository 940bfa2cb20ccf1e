// Expands Kubernetes workloads into the containers of their pods. Sources: the Kubernetes documentation of StatefulSets
// (pod identity) and of DNS for Services and Pods.
#include "sim/ops/config/detail/kubernetes/workloads.hpp"

#include <algorithm>
#include <iterator>
#include <memory>
#include <set>

#include "sim/ops/config/compose/container_survey.hpp"
#include "sim/ops/config/detail/kubernetes/pod_runtime.hpp"
#include "sim/ops/config/detail/kubernetes/workload_environment.hpp"
#include "sim/ops/config/detail/kubernetes/workload_volumes.hpp"
#include "sim/ops/config/secrets.hpp"

namespace kraftsim::tools {
namespace workloads {
namespace {

struct Workload {
  enum class Kind : std::uint8_t { kStatefulSet, kReplicated, kDaemonSet, kPod, kJob };
  Kind kind = Kind::kPod;
  const Yaml* resource = nullptr;
  const Yaml* definition = nullptr;  // of its pods
  std::string name{};
  std::string name_space{};

  [[nodiscard]] std::string title() const { return resource->text_at({"kind"}) + " " + name; }
};

std::optional<Workload> as_workload(const Yaml& resource) {
  constexpr std::pair<std::string_view, Workload::Kind> kKinds[] = {
      {"StatefulSet", Workload::Kind::kStatefulSet},
      {"Deployment", Workload::Kind::kReplicated},
      {"ReplicaSet", Workload::Kind::kReplicated},
      {"ReplicationController", Workload::Kind::kReplicated},
      {"DeploymentConfig", Workload::Kind::kReplicated},
      {"DaemonSet", Workload::Kind::kDaemonSet},
      {"Job", Workload::Kind::kJob},
      {"CronJob", Workload::Kind::kJob},
      {"Pod", Workload::Kind::kPod}};
  const std::string name = resource.text_at({"kind"});
  const auto* kind = std::ranges::find_if(kKinds, [&](const auto& entry) { return entry.first == name; });
  if (kind == std::end(kKinds)) return std::nullopt;
  const Yaml* definition = kind->second == Workload::Kind::kPod ? &resource : resource.find({"spec", "template"});
  if (definition == nullptr) definition = resource.find({"spec", "jobTemplate", "spec", "template"});
  if (definition == nullptr) definition = &resource;  // a patch that only changes the number of replicas
  return Workload{kind->second, &resource, definition, resource.text_at({"metadata", "name"}),
                  resource.text_at({"metadata", "namespace"})};
}

int count_at(const Workload& workload, std::initializer_list<std::string_view> keys, int fallback, int most) {
  const Yaml* value = workload.resource->find(keys);
  if (value == nullptr || value->kind == Yaml::Kind::kNothing) return fallback;
  const std::optional<int> count = to_number<int>(value->text);
  if (count && *count >= 0 && *count <= most) return *count;
  throw FileError(fmt::format("{}: expected a number from 0 to {} in `{}` of {}, found \"{}\"", value->origin.text(),
                              most, *std::prev(keys.end()), workload.title(),
                              printable_value("replicas", value->text)));
}

Pod pod_of(const Workload& workload, int ordinal) {
  Pod pod{.definition = workload.definition, .name_space = workload.name_space};
  for (const auto& [key, value] : section(*workload.definition, {"metadata", "labels"}).entries)
    pod.labels[key] = value.text;
  if (workload.kind == Workload::Kind::kPod) pod.name = workload.name;
  if (workload.kind == Workload::Kind::kStatefulSet) {
    pod.name = fmt::format("{}-{}", workload.name, ordinal);
    pod.labels["statefulset.kubernetes.io/pod-name"] = pod.name;
    pod.labels["apps.kubernetes.io/pod-index"] = std::to_string(ordinal);
  }
  pod.identity = pod.name.empty() ? fmt::format("{} {}", workload.title(), ordinal) : pod.name;
  return pod;
}

class WorkloadReader {
 public:
  WorkloadReader(const std::vector<const Yaml*>& resources, Deployment& deployment)
      : index_(resources), deployment_(deployment) {
    for (const Yaml* resource : resources) {
      for (const Yaml& owner : section(*resource, {"metadata", "ownerReferences"}).items) {
        if (resource->text_at({"kind"}) == "Pod" && owner.text_at({"kind"}) == "DaemonSet") {
          listed_daemon_sets_.insert(owner.text_at({"name"}));
        }
      }
    }
  }

  void add(const Workload& workload) {
    if (is_counted_elsewhere(workload)) return;
    PodGaps gaps;
    std::vector<Container> sample = containers_of(workload, pod_of(workload, first_ordinal(workload)), gaps);
    std::vector<bool> is_node;
    is_node.reserve(sample.size());
    for (const Container& container : sample) is_node.push_back(survey_container(container).is_node());
    const auto nodes_per_pod = static_cast<int>(std::ranges::count(is_node, true));
    for (std::size_t i = 0; i < sample.size(); ++i) {
      if (is_node[i]) continue;
      sample[i].name = sample.size() == 1 ? workload.name : workload.name + "/" + sample[i].name;
      containers_.push_back(std::move(sample[i]));
    }
    if (nodes_per_pod == 0) {
      if (gaps.error) {
        deployment_.ignore("a workload whose variables are in a ConfigMap that the input does not contain",
                           workload.title(), workload.resource->origin);
      }
      return;
    }
    check_unique(workload);
    const int count = pod_count(workload, nodes_per_pod);
    if (count == 0) {
      deployment_.ignore("a workload with 0 replicas", workload.title(), workload.resource->origin);
      return;
    }
    if (gaps.error) throw FileError(*gaps.error);
    for (Note& note : gaps.notes) deployment_.add_note(std::move(note));
    for (int replica = 0; replica < count; ++replica) add_nodes(workload, replica, count, is_node);
  }

  std::vector<Container> finish() { return std::move(containers_); }

 private:
  static int first_ordinal(const Workload& workload) {
    constexpr int kMaxFirstOrdinal = 1'000'000'000;
    return count_at(workload, {"spec", "ordinals", "start"}, 0, kMaxFirstOrdinal);
  }

  /// A listing has a workload together with its ReplicaSets and pods. Only the pods of a DaemonSet tell their number.
  bool is_counted_elsewhere(const Workload& workload) {
    if (workload.kind == Workload::Kind::kDaemonSet) return listed_daemon_sets_.contains(workload.name);
    const std::string phase = workload.resource->text_at({"status", "phase"});
    if (phase == "Succeeded" || phase == "Failed") return true;
    return std::ranges::any_of(
        section(*workload.resource, {"metadata", "ownerReferences"}).items, [&](const Yaml& owner) {
          const std::string kind = owner.text_at({"kind"});
          const std::string name = owner.text_at({"name"});
          const Yaml* resource = index_.find(kind, name, workload.name_space, budget_);
          if (resource != nullptr) return kind != "DaemonSet" && as_workload(*resource).has_value();
          // A Deployment names its ReplicaSets NAME-HASH.
          return kind == "ReplicaSet" &&
                 index_.find("Deployment", name.substr(0, name.rfind('-')), workload.name_space, budget_) != nullptr;
        });
  }

  /// A definition with a namespace and one without may be a workload and its patch.
  void check_unique(const Workload& workload) {
    if (workload.name.empty()) return;
    for (const Yaml* other :
         index_.find_all(workload.resource->text_at({"kind"}), workload.name, workload.name_space, budget_)) {
      if (other == workload.resource) continue;
      throw FileError(
          fmt::format("{}: {} is also defined at {}; supply only one, or the output of `kustomize build` if "
                      "one is a patch",
                      workload.resource->origin.text(), workload.title(), other->origin.text()));
    }
  }

  int pod_count(const Workload& workload, int nodes_per_pod) {
    const bool is_daemon_set = workload.kind == Workload::Kind::kDaemonSet;
    if (is_daemon_set && workload.resource->find({"status", "desiredNumberScheduled"}) == nullptr) {
      throw FileError(
          fmt::format("{}: {} runs one pod on each Kubernetes node, so the number of pods is unknown; "
                      "supply the output of `kubectl get daemonset NAME -o yaml`",
                      workload.resource->origin.text(), workload.title()));
    }
    const int count = is_daemon_set ? count_at(workload, {"status", "desiredNumberScheduled"}, 0, kMaxDeployedNodes)
                                    : count_at(workload, {"spec", "replicas"}, 1, kMaxDeployedNodes);
    nodes_ += std::int64_t{count} * nodes_per_pod;
    if (nodes_ <= kMaxDeployedNodes) return count;
    throw FileError(fmt::format("{}: expected at most {} nodes, found {} or more", workload.resource->origin.text(),
                                kMaxDeployedNodes, nodes_));
  }

  void add_nodes(const Workload& workload, int replica, int count, const std::vector<bool>& is_node) {
    const Pod pod = pod_of(workload, first_ordinal(workload) + replica);
    PodGaps reported;
    std::vector<Container> containers = containers_of(workload, pod, reported);
    const std::string numbered = count == 1 ? workload.name : fmt::format("{}-{}", workload.name, replica);
    const std::string& pod_name = pod.name.empty() ? numbered : pod.name;
    const bool shares_network = std::ranges::count(is_node, true) > 1;
    for (std::size_t i = 0; i < containers.size(); ++i) {
      if (!is_node[i]) continue;
      Container& container = containers[i];
      container.name = shares_network ? pod_name + "/" + container.name : pod_name;
      container.hosts = hosts_of(workload, pod, container.hostname);
      if (shares_network || pod.definition->text_at({"spec", "hostNetwork"}) == "true") {
        container.hosts.emplace_back("localhost");
      }
      budget_.charge(container);
      containers_.push_back(std::move(container));
    }
  }

  std::vector<Container> containers_of(const Workload& workload, const Pod& pod, PodGaps& gaps) {
    for (const auto& [key, value] : pod.labels) budget_.charge(key.size() + value.size(), pod.definition->origin);
    std::vector<Container> init;
    for (const Yaml& specification : section(*pod.definition, {"spec", "initContainers"}).items) {
      init.push_back(container_of(specification, workload, pod, gaps));
    }
    std::vector<Container> containers;
    for (const Yaml& specification : section(*pod.definition, {"spec", "containers"}).items) {
      for (const Container& each : init) budget_.charge(each);
      containers.push_back(container_of(specification, workload, pod, gaps));
      containers.back().init = init;
    }
    return containers;
  }

  Container container_of(const Yaml& specification, const Workload& workload, const Pod& pod, PodGaps& gaps) {
    Container container;
    container.name = specification.text_at({"name"});
    container.working_directory = specification.text_at({"workingDir"});
    container.origin = specification.origin;
    container.is_task = workload.kind == Workload::Kind::kJob;
    container.hooks = operators::hook_commands(specification, "lifecycle");
    container.image = specification.text_at({"image"});
    const Yaml* image = specification.find({"image"});
    container.image_origin = (image == nullptr ? specification : *image).origin;
    if (workload.kind != Workload::Kind::kStatefulSet)
      container.hostname = pod.definition->text_at({"spec", "hostname"});
    if (container.hostname.empty()) container.hostname = pod.name;
    budget_.charge(container);
    read_environment(specification, pod, index_, budget_, container, gaps);
    const auto volumes =
        std::make_shared<const ContainerVolumes>(specification, pod, *workload.resource, index_, budget_);
    container.ephemeral_storage = volumes->ephemeral_storage();
    container.runtime =
        operators::container_runtime(specification, section(*pod.definition, {"spec"}), *workload.resource);
    const Yaml& spec = section(*workload.resource, {"spec"});
    const Yaml* const service = index_.find("Service", spec.text_at({"serviceName"}), "", budget_);
    container.runtime.needs_ready_peers =
        spec.text_at({"podManagementPolicy"}) != "Parallel" ||
        (service != nullptr && service->text_at({"spec", "publishNotReadyAddresses"}) != "true");
    container.memory_limit = operators::memory_limit(specification);
    if (operators::is_true(specification, {"securityContext", "readOnlyRootFilesystem"}))
      container.read_only_root = section(specification, {"securityContext", "readOnlyRootFilesystem"}).origin;
    container.shared_volumes = volumes->shared();
    container.mount_points = volumes->mount_points();
    container.mounted = [volumes](const std::string& path) { return volumes->file(path); };
    gaps.notes.insert(gaps.notes.end(), volumes->notes().begin(), volumes->notes().end());
    for (const Note& note : volumes->notes()) gaps.absent_maps.insert(note.subject);
    container.absent_maps.assign(gaps.absent_maps.begin(), gaps.absent_maps.end());
    return container;
  }

  std::vector<std::string> hosts_of(const Workload& workload, const Pod& pod, const std::string& hostname) {
    std::vector<std::string> hosts;
    const auto add_qualified = [&](const std::string& name) {
      const std::string in_namespace = name + "." + (pod.name_space.empty() ? "default" : pod.name_space);
      hosts.insert(hosts.end(), {name, in_namespace, in_namespace + ".svc", in_namespace + ".svc.cluster.local"});
    };
    const std::string subdomain = workload.kind == Workload::Kind::kStatefulSet
                                      ? workload.resource->text_at({"spec", "serviceName"})
                                      : pod.definition->text_at({"spec", "subdomain"});
    if (!hostname.empty()) hosts.push_back(hostname);
    if (!hostname.empty() && !subdomain.empty()) add_qualified(hostname + "." + subdomain);
    for (const Yaml* service : index_.services()) {
      const auto& selector = section(*service, {"spec", "selector"}).entries;
      budget_.charge(selector.size(), service->origin);
      const auto matches = [&](const auto& entry) {
        const auto label = pod.labels.find(entry.first);
        return label != pod.labels.end() && label->second == entry.second.text;
      };
      if (!selector.empty() && ResourceIndex::is_in_namespace(*service, pod.name_space) &&
          std::ranges::all_of(selector, matches)) {
        add_qualified(service->text_at({"metadata", "name"}));
      }
    }
    return hosts;
  }

  ResourceIndex index_;
  Deployment& deployment_;
  ExpansionBudget budget_;
  std::set<std::string> listed_daemon_sets_;
  std::vector<Container> containers_;
  std::int64_t nodes_ = 0;
};

}  // namespace
}  // namespace workloads

std::vector<Container> containers_of_workloads(const std::vector<const Yaml*>& resources, Deployment& deployment) {
  workloads::WorkloadReader reader(resources, deployment);
  for (const Yaml* resource : resources) {
    if (const auto workload = workloads::as_workload(*resource)) reader.add(*workload);
  }
  return reader.finish();
}

}  // namespace kraftsim::tools
