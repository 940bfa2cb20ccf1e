// Resolves `volumeMounts` against a pod's volumes and claim templates. Source: the Kubernetes API reference (Volume).
#include "sim/ops/config/detail/kubernetes/workload_volumes.hpp"

#include <algorithm>
#include <array>
#include <ranges>

#include "sim/ops/config/compose/container_survey.hpp"
#include "sim/ops/config/detail/kubernetes/placement.hpp"
#include "sim/ops/config/detail/kubernetes/pod_runtime.hpp"

namespace kraftsim::tools::workloads {
namespace {

/// A volume without a source is an emptyDir. A generic ephemeral volume is deleted with its pod, too.
bool is_scratch_volume(const Yaml& volume) {
  return volume.entries.size() == 1 || volume.entries.contains("emptyDir") || volume.entries.contains("ephemeral");
}

bool is_projected_volume(const Yaml& volume) {
  const auto has = [&](const char* key) { return volume.entries.contains(key); };
  return has("configMap") || has("secret") || has("projected") || has("downwardAPI");
}

/// Whether the storage class of a claim template is, by its name or provisioner, a file server that all pods depend on.
bool has_network_file_system(const std::string& name, const Yaml& workload, const ResourceIndex& index,
                             ExpansionBudget& budget) {
  for (const Yaml& claim : section(workload, {"spec", "volumeClaimTemplates"}).items) {
    if (claim.text_at({"metadata", "name"}) != name) continue;
    std::string text = claim.text_at({"spec", "storageClassName"});
    if (const Yaml* storage_class = index.find("StorageClass", text, "", budget))
      text += " " + storage_class->text_at({"provisioner"});
    return std::ranges::any_of(std::array{"nfs", "efs", "smb", "azurefile", "file.csi", "filestore"},
                               [&](const char* kind) { return operators::contains(text, kind); });
  }
  return false;
}

/// `source` is the entry of the pod's volumes; nullptr for a claim template.
Volume volume_of(const Yaml& mount, const Yaml* source, const Pod& pod, const Yaml& workload) {
  const std::string name = mount.text_at({"name"});
  Volume volume{.origin = mount.origin,
                .storage = fmt::format("/pod/{}/{}", pod.identity, name),
                .is_read_only = operators::is_true(mount, {"readOnly"})};
  if (source == nullptr) {
    const auto is_named = [&](const Yaml& claim) { return claim.text_at({"metadata", "name"}) == name; };
    volume.storage = fmt::format("/claim/{}-{}", name, pod.identity);
    if (std::ranges::none_of(section(workload, {"spec", "volumeClaimTemplates"}).items, is_named))
      volume.kind = Volume::Kind::kUnread;
    for (const Yaml& each : section(workload, {"spec", "volumeClaimTemplates"}).items) {
      if (is_named(each) && operators::is_read_only_claim(section(each, {"spec"}))) volume.is_read_only = true;
    }
  } else if (const Yaml* claim = source->find({"persistentVolumeClaim"})) {
    volume.storage = "/claim/" + claim->text_at({"claimName"});
    volume.is_read_only = volume.is_read_only || operators::is_true(*claim, {"readOnly"});
  } else if (const Yaml* host_path = source->find({"hostPath"})) {
    const std::string host = operators::pinned_host(section(*pod.definition, {"spec"})).value;
    volume.storage = fmt::format("/host/{}/{}", host.empty() ? pod.identity : host, host_path->text_at({"path"}));
    if (host.empty() && workload.text_at({"kind"}) != "DaemonSet") volume.kind = Volume::Kind::kFollowsPod;
  } else if (is_projected_volume(*source)) {
    volume.is_read_only = true;
  } else if (!is_scratch_volume(*source)) {
    volume.kind = Volume::Kind::kUnread;
  }
  // An expression differs between pods if it refers to a variable, which is usually the pod's name.
  const std::string expression = mount.text_at({"subPathExpr"});
  volume.storage +=
      "/" + (operators::contains(expression, "$(") ? pod.identity : expression + mount.text_at({"subPath"}));
  return volume;
}

}  // namespace

ContainerVolumes::ContainerVolumes(const Yaml& specification, const Pod& pod, const Yaml& workload,
                                   const ResourceIndex& index, ExpansionBudget& budget)
    : origin_(specification.origin) {
  std::map<std::string, const Yaml*> volumes;
  for (const Yaml& volume : section(*pod.definition, {"spec", "volumes"}).items) {
    budget.charge(0, volume.origin);
    volumes[volume.text_at({"name"})] = &volume;
  }
  // A claim template takes precedence over a volume of the same name.
  for (const Yaml& claim : section(workload, {"spec", "volumeClaimTemplates"}).items) {
    budget.charge(0, claim.origin);
    volumes.erase(claim.text_at({"metadata", "name"}));
  }
  for (const Yaml& entry : section(specification, {"volumeMounts"}).items) {
    const std::string path = "/" + path_below("/", entry.text_at({"mountPath"})).value_or("");
    VolumeMount mount{.origin = entry.origin,
                      .sub_path = entry.text_at({"subPath"}),
                      .is_read_only = operators::is_true(entry, {"readOnly"})};
    budget.charge(path.size() + mount.sub_path.size(), entry.origin);
    const auto found = volumes.find(entry.text_at({"name"}));
    mount.volume = volume_of(entry, found == volumes.end() ? nullptr : found->second, pod, workload);
    if (found == volumes.end()) {
      if (has_network_file_system(entry.text_at({"name"}), workload, index, budget))
        mount.volume.kind = Volume::Kind::kUnread;
      mount.is_persistent = true;
    } else {
      const Yaml& volume = *found->second;
      mount.is_empty_dir = is_scratch_volume(volume);
      mount.is_persistent = !mount.is_empty_dir && !is_projected_volume(volume);
      mount.is_external = mount.is_persistent;
      add_projections(volume, pod, index, budget, mount);
      for (const Yaml& source : section(volume, {"projected", "sources"}).items) {
        add_projections(source, pod, index, budget, mount);
      }
    }
    if (mount.is_persistent || mount.is_empty_dir) {
      shared_[path] = path_below("/", entry.text_at({"name"}) + "/" + mount.sub_path).value_or("");
    }
    mounts_[path] = std::move(mount);
  }
}

void ContainerVolumes::add_projections(const Yaml& source, const Pod& pod, const ResourceIndex& index,
                                       ExpansionBudget& budget, VolumeMount& mount) {
  budget.charge(0, source.origin);
  if (const Yaml* reference = source.find({"configMap"})) {
    const std::string name = reference->text_at({"name"});
    const Yaml* map = index.find("ConfigMap", name, pod.name_space, budget);
    if (map == nullptr) {
      notes_.push_back({Note::Kind::kIgnored, "a mounted ConfigMap that the input does not contain",
                        "ConfigMap " + name, reference->origin});
    }
    if (map != nullptr || reference->text_at({"optional"}) != "true") mount.projections.push_back({reference, map});
  }
  if (const Yaml* reference = source.find({"secret"})) {
    const std::string name = reference->text_at({"secretName"}) + reference->text_at({"name"});
    mount.projections.push_back({reference, index.find("Secret", name, pod.name_space, budget), true});
  }
}

std::optional<Container::MountedFile> ContainerVolumes::file(const std::string& path) const {
  for (const auto& [mount_path, mount] : std::views::reverse(mounts_)) {
    const std::optional<std::string> rest = path_below(mount_path, path);
    if (!rest) continue;
    const std::string name = path_below("/", mount.sub_path + "/" + *rest).value_or("");
    if (mount.is_external && !rest->contains('/')) {
      return Container::MountedFile{.mount = mount.origin, .is_exact = rest->empty()};
    }
    if (name.empty()) return std::nullopt;
    std::optional<Container::MountedFile> result;
    for (const Projection& projection : mount.projections) {
      auto file = projected_file(projection, name, rest->empty(), mount.origin);
      if (file && (!result || file->content || file->is_exact)) result = std::move(file);
    }
    return result;
  }
  return std::nullopt;
}

std::optional<Container::MountedFile> ContainerVolumes::projected_file(const Projection& projection,
                                                                       const std::string& name, bool is_named,
                                                                       const Origin& mount) {
  std::string key = name;
  if (const std::span<const Yaml> items = section(*projection.reference, {"items"}).items; !items.empty()) {
    const auto item = std::ranges::find(items, name, [](const Yaml& each) { return each.text_at({"path"}); });
    if (item == items.end()) return std::nullopt;
    key = item->text_at({"key"});
    is_named = true;
  } else if (key.contains('/')) {
    return std::nullopt;
  }
  if (projection.resource == nullptr) return Container::MountedFile{.mount = mount, .is_exact = is_named};
  const Yaml* value = projection.resource->find({"data", key});
  if (value != nullptr && !projection.is_secret) {
    const bool is_block = value->text.contains('\n');
    return Container::MountedFile{
        mount,
        InputText{
            .name = value->origin.source, .text = value->text, .first_line = value->origin.line + (is_block ? 1 : 0)},
        true};
  }
  const bool exists = value != nullptr || projection.resource->find({"stringData", key}) != nullptr ||
                      projection.resource->find({"binaryData", key}) != nullptr;
  if (!exists && !is_named) return std::nullopt;
  return Container::MountedFile{.mount = mount, .is_exact = true};
}

std::map<std::string, Volume> ContainerVolumes::mount_points() const {
  std::map<std::string, Volume> points;
  for (const auto& [path, mount] : mounts_) points.emplace(path, mount.volume);
  return points;
}

std::optional<Origin> ContainerVolumes::ephemeral_storage() const {
  Origin origin = origin_;
  for (const auto& [path, mount] : mounts_) {
    if (mount.is_persistent && !mount.is_read_only) return std::nullopt;
    if (mount.is_empty_dir) origin = mount.origin;
  }
  return origin;
}

}  // namespace kraftsim::tools::workloads
