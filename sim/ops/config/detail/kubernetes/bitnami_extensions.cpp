// Turns the containers, hooks and scripts in the values of Bitnami's chart into containers whose commands are reviewed.
#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "sim/ops/config/containers/container.hpp"
#include "sim/ops/config/detail/kubernetes/bitnami.hpp"
#include "sim/ops/config/detail/kubernetes/fields.hpp"
#include "sim/ops/config/detail/kubernetes/pod_runtime.hpp"

namespace kraftsim::tools::operators {
namespace {

class BitnamiExtensions {
 public:
  BitnamiExtensions(const BitnamiChart& chart, Deployment& deployment) : chart_(chart), deployment_(deployment) {
    if (deployment.nodes.empty()) return;
    const std::string& host = deployment.nodes.back().hosts.front();
    data_claim_ = "/claim/data-" + host.substr(0, host.find('.'));
  }

  void review() {
    const Yaml& values = *chart_.values;
    add_pods(values, chart_.has_role_sections() ? 0 : chart_.layout.controllers + chart_.layout.brokers);
    if (chart_.has_role_sections()) {
      add_pods(section(values, {"controller"}), chart_.layout.controllers);
      add_pods(section(values, {"broker"}), chart_.layout.brokers);
    }
    if (chart_.layout.deploys_zookeeper)
      add_pods(section(values, {"zookeeper"}), node_count_at(values, {"zookeeper", "replicaCount"}).value_or(1));
    add_provisioning(section(values, {"provisioning"}));
    if (const Yaml& extra = section(values, {"extraDeploy"}); is_set(values, {"extraDeploy"})) {
      const bool runs_pods = has_containers(extra);
      deployment_.ignore(runs_pods ? "extraDeploy runs containers; supply the output of `helm template`"
                                   : "the resources in extraDeploy",
                         {}, extra.origin, runs_pods);
    }
    if (values.text_at({"diagnosticMode", "enabled"}) == "true")
      deployment_.ignore("diagnosticMode, in which no node starts", {}, section(values, {"diagnosticMode"}).origin,
                         kWithholdsPass);
    read_containers(containers_, deployment_);
  }

 private:
  static bool has_containers(const Yaml& value) {
    const auto entry_has = [](const auto& entry) {
      return entry.first == "containers" || has_containers(entry.second);
    };
    return contains(value.text, "containers:") || contains(value.text, "include") ||
           std::ranges::any_of(value.items, has_containers) || std::ranges::any_of(value.entries, entry_has);
  }

  void add_pods(const Yaml& role, std::int32_t replicas) {
    if (replicas > 1 && is_set(role, {"persistence", "existingClaim"}) &&
        role.text_at({"persistence", "enabled"}) != "false") {
      deployment_.defects.push_back(
          {Deployment::Defect::Kind::kSharedDirectory, section(role, {"persistence", "existingClaim"}).origin});
    }
    const Yaml& persistence = section(role, {"persistence"});
    if (replicas > 0 && is_read_only_claim(persistence) && persistence.text_at({"enabled"}) != "false")
      deployment_.defects.push_back({Deployment::Defect::Kind::kReadOnlyDirectory, persistence.origin});
    for (const char* key : {"command", "args"}) {
      if (!is_set(role, {key}) || joined_text(section(role, {key})) == "/scripts/setup.sh") continue;
      deployment_.ignore("a command that replaces the chart's own; supply the output of `helm template`", {},
                         section(role, {key}).origin, kWithholdsPass);
    }
    add_containers(role);
    for (auto& [words, origin] : hook_commands(role, "lifecycleHooks")) {
      Container& hook = add("a hook or probe", origin);
      hook.entrypoint = {"true"};
      hook.hooks.push_back({std::move(words), origin});
      hook.mount_points["/bitnami/kafka/data"] = {.origin = origin, .storage = data_claim_};
      hook.mount_points["/bitnami/zookeeper/data"] = {.origin = origin, .storage = data_claim_};
    }
  }

  void add_containers(const Yaml& parent) {
    for (const char* key : {"initContainers", "sidecars"}) {
      const Yaml& list = section(parent, {key});
      if (!list.text.empty()) {
        deployment_.ignore("containers that are given as a template; supply the output of `helm template`", {},
                           list.origin, kWithholdsPass);
      }
      for (const Yaml& spec : list.items) {
        Container& container = add(spec.text_at({"name"}), spec.origin);
        container.image = spec.text_at({"image"});
        container.environment = named_values(section(spec, {"env"}));
        container.entrypoint = words_of(section(spec, {"command"}));
        container.command = words_of(section(spec, {"args"}));
        container.hooks = hook_commands(spec, "lifecycle");
        for (const Yaml& mount : section(spec, {"volumeMounts"}).items) {
          if (mount.text_at({"name"}) != "data") continue;
          container.mount_points[mount.text_at({"mountPath"})] = {
              .origin = mount.origin, .storage = data_claim_, .is_read_only = is_true(mount, {"readOnly"})};
        }
      }
    }
  }

  void add_provisioning(const Yaml& provisioning) {
    if (provisioning.text_at({"enabled"}) != "true") return;
    add_containers(provisioning);
    for (const char* key : {"preScript", "extraProvisioningCommands", "postScript", "args"}) {
      for (std::string& script : words_of(section(provisioning, {key}))) {
        Container& job = add("provisioning", section(provisioning, {key}).origin);
        job.image = "bitnami/kafka";
        job.entrypoint = {"bash", "-c", std::move(script)};
      }
    }
  }

  Container& add(std::string name, const Origin& origin) {
    return containers_.emplace_back(Container{.name = std::move(name), .origin = origin, .is_task = true});
  }

  const BitnamiChart& chart_;
  Deployment& deployment_;
  std::string data_claim_;  // of any node, as Volume::storage
  std::vector<Container> containers_;
};

}  // namespace

void review_bitnami_extensions(const BitnamiChart& chart, Deployment& deployment) {
  BitnamiExtensions(chart, deployment).review();
}

}  // namespace kraftsim::tools::operators
