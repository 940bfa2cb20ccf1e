// Two paths are the same directory if they have the same place in the tree of all volumes.
#include "sim/ops/config/detail/containers/log_directories.hpp"

#include <array>
#include <map>
#include <ranges>

#include "sim/ops/config/compose/container_survey.hpp"

namespace kraftsim::tools::containers {
namespace {

constexpr std::array<std::string_view, 2> kZookeeperDefaults{"/var/lib/zookeeper/data", "/bitnami/zookeeper/data"};

std::string joined_path(const std::string& directory, const std::string& rest) {
  return "/" + path_below("/", directory + "/" + rest).value_or("");
}

}  // namespace

Words data_directories(const Properties& settings, bool of_zookeeper) {
  Words paths = settings.list(of_zookeeper ? "dataDir" : settings.contains("log.dirs") ? "log.dirs" : "log.dir");
  if (paths.empty()) {
    paths = of_zookeeper ? Words(kZookeeperDefaults.begin(), kZookeeperDefaults.end()) : Words{"/tmp/kafka-logs"};
  }
  for (const std::string& path : settings.list(of_zookeeper ? "dataLogDir" : "metadata.log.dir")) paths.push_back(path);
  return paths;
}

LogDirectories::LogDirectories(const Deployment& deployment) {
  for (const Deployment::Node& node : deployment.nodes) {
    if (!node.hosts.empty()) generated_pods_.push_back(split_at(node.hosts.front(), ".").front());
  }
}

void LogDirectories::add(const Container& server, const Words& paths) {
  for (const std::string& path : paths) {
    Directory& directory =
        directories_.emplace_back(Directory{.server = &server,
                                            .path = joined_path(path, ""),
                                            .is_stated = std::ranges::count(kZookeeperDefaults, path) == 0});
    for (const auto& [mount, volume] : std::views::reverse(server.mount_points)) {
      const std::optional<std::string> rest = path_below(mount, path);
      if (!rest) continue;
      directory.volume = &volume;
      directory.storage = joined_path(volume.storage, *rest);
      break;
    }
  }
}

void LogDirectories::report(Deployment& deployment) const {
  using enum Deployment::Defect::Kind;
  std::map<std::string, const Container*> owners;
  for (const Directory& directory : directories_) {
    if (directory.volume == nullptr) {
      // The image may declare a volume of its own, which is writable.
      if (directory.is_stated && directory.server->read_only_root) {
        deployment.ignore(
            "a log directory is on none of the declared volumes of a container with a read-only root file system", {},
            *directory.server->read_only_root, kWithholdsPass);
      }
      // A pod's storage is then simulated as ephemeral.
      if (directory.is_stated && directory.server->runtime.manager.value != NodeRuntime::Manager::kKubernetes)
        deployment.conditions.insert(
            "no container is recreated, because a log directory is on none of its declared volumes");
      continue;
    }
    const Volume& volume = *directory.volume;
    const auto withhold = [&](const char* text) { deployment.ignore(text, {}, volume.origin, kWithholdsPass); };
    const bool is_shared = owners.try_emplace(directory.storage, directory.server).first->second != directory.server &&
                           !is_unknown(directory.path);
    if (volume.is_read_only) {
      deployment.defects.push_back({kReadOnlyDirectory, volume.origin});
    } else if (volume.kind == Volume::Kind::kUnread || contains(directory.storage, "/host/dev/shm/")) {
      withhold("a log directory is on a kind of volume whose durability and sharing are not known");
    } else if (volume.kind == Volume::Kind::kFollowsPod) {
      withhold(
          "a log directory is on a hostPath volume, so a pod that moves to another machine finds no data, or another "
          "node's");
    } else if (is_shared && volume.kind == Volume::Kind::kOfMachine) {
      withhold("several nodes use one log directory, unless they run on different machines");
    } else if (is_shared) {
      deployment.defects.push_back({kSharedDirectory, volume.origin});
    }
  }
}

Words LogDirectories::writable_from(const Container& container) const {
  Words paths;
  for (const Directory& directory : directories_) {
    if (directory.server == &container) paths.push_back(directory.path);
  }
  for (const auto& [mount, volume] : container.mount_points) {
    if (volume.is_read_only) continue;
    for (const Directory& directory : directories_) {
      if (directory.volume == nullptr) continue;
      if (const std::optional<std::string> rest = path_below(volume.storage, directory.storage)) {
        paths.push_back(joined_path(mount, *rest));
      } else if (path_below(directory.storage, volume.storage)) {
        paths.push_back(mount);
      }
    }
    const auto is_claim_of = [&storage = volume.storage](const std::string& pod) {
      return storage.starts_with("/claim/") && contains(storage + "/", "-" + pod + "/");
    };
    if (std::ranges::any_of(generated_pods_, is_claim_of)) paths.push_back(mount);
  }
  return paths;
}

}  // namespace kraftsim::tools::containers
