// The volumes of a container in a Kubernetes pod: the files that they provide, and whether they keep its data.
// The content of a Secret is never read.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "sim/ops/config/detail/kubernetes/workload_resources.hpp"

namespace kraftsim::tools::workloads {

class ContainerVolumes {
 public:
  ContainerVolumes(const Yaml& specification, const Pod& pod, const Yaml& workload, const ResourceIndex& index,
                   ExpansionBudget& budget);

  [[nodiscard]] std::optional<Container::MountedFile> file(const std::string& path) const;
  /// Set if no mounted volume outlives the pod.
  [[nodiscard]] std::optional<Origin> ephemeral_storage() const;
  /// See Container::shared_volumes.
  [[nodiscard]] const std::map<std::string, std::string>& shared() const { return shared_; }
  /// See Container::mount_points.
  [[nodiscard]] std::map<std::string, Volume> mount_points() const;
  /// One for each mounted ConfigMap that the input does not contain.
  [[nodiscard]] const std::vector<Note>& notes() const { return notes_; }

 private:
  /// A ConfigMap or Secret, or the part of it that `items` selects.
  struct Projection {
    const Yaml* reference = nullptr;
    const Yaml* resource = nullptr;  // nullptr: the input does not contain it
    bool is_secret = false;
  };
  struct VolumeMount {
    Origin origin{};
    Volume volume{};
    std::string sub_path{};
    bool is_persistent = false;
    bool is_external =
        false;  // it exists before the pod, like a hostPath, and may hold files that are not in the input
    bool is_empty_dir = false;
    bool is_read_only = false;
    std::vector<Projection> projections{};
  };

  void add_projections(const Yaml& source, const Pod& pod, const ResourceIndex& index, ExpansionBudget& budget,
                       VolumeMount& mount);
  [[nodiscard]] static std::optional<Container::MountedFile> projected_file(const Projection& projection,
                                                                            const std::string& name, bool is_named,
                                                                            const Origin& mount);

  Origin origin_;
  std::map<std::string, VolumeMount> mounts_;  // by path; an outer path sorts before those below it
  std::map<std::string, std::string> shared_;
  std::vector<Note> notes_;
};

}  // namespace kraftsim::tools::workloads
