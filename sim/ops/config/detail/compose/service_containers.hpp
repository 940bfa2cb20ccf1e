// Turns the services of a Compose project into containers.
// What a container runs is decided in config/containers.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "sim/ops/config/compose/container_survey.hpp"
#include "sim/ops/config/detail/compose/dockerfile.hpp"
#include "sim/ops/config/detail/compose/project.hpp"

namespace kraftsim::tools::compose {

/// A service together with the image that it builds, and what its first replica runs.
struct SurveyedService {
  std::string name{};
  const ProjectService* definition = nullptr;
  std::optional<BuiltImage> built{};
  ContainerSurvey survey{};
};

/// The containers read mounted files on demand, so this object, the project and its files must outlive them.
class ServiceContainers {
 public:
  /// Projects with different numbers run on different machines, so they share no volume.
  ServiceContainers(const Project& project, ProjectFiles& files, std::size_t number);

  [[nodiscard]] SurveyedService survey(const std::string& name);
  /// Replica `number` of `count`, counted from 1.
  [[nodiscard]] Container container(const SurveyedService& entry, int number, int count);

 private:
  using MountedFile = Container::MountedFile;

  [[nodiscard]] std::vector<std::string> hosts(const std::string& name, int number, int count) const;
  /// The file system of one container, as Volume::storage.
  [[nodiscard]] std::string own_storage(const std::string& container) const;
  /// `anonymous` is the storage of a mount without a source.
  [[nodiscard]] Volume volume(const Service& service, std::string anonymous, const Mount& mount) const;
  [[nodiscard]] std::optional<Origin> memory_storage(const SurveyedService& entry) const;
  [[nodiscard]] std::optional<MountedFile> mounted_file(const Service& service, const std::string& path);
  [[nodiscard]] std::optional<MountedFile> host_file(const std::filesystem::path& source, const std::string& rest,
                                                     const Origin& mount);

  const Project& project_;
  ProjectFiles& files_;
  std::string storage_root_;
  std::set<std::string> lends_volumes_;                        // services that another one names in volumes_from
  std::map<std::string, std::set<std::string>> link_aliases_;  // by the service that they refer to
  std::map<std::string, int> volume_mounts_;                   // how often each named volume is mounted
  std::set<std::string> shared_networks_;                      // services whose network namespace another one joins
};

}  // namespace kraftsim::tools::compose
