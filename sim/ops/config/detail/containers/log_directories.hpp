// The log directories of a cluster's servers, located in the volumes that contain them.
// It finds directories that several servers share, and those that other containers can reach.
#pragma once

#include <string>
#include <vector>

#include "sim/ops/config/containers/container.hpp"
#include "sim/ops/config/detail/containers/text.hpp"

namespace kraftsim::tools::containers {

/// Those of a Kafka node or a ZooKeeper server. Without any in its settings, the defaults of Kafka and of the images.
[[nodiscard]] Words data_directories(const Properties& settings, bool of_zookeeper);

/// The containers must outlive this object.
class LogDirectories {
 public:
  /// `deployment` may have nodes that an operator generates. Their claims are named after their pods.
  explicit LogDirectories(const Deployment& deployment);

  void add(const Container& server, const Words& paths);
  /// Adds the defects of the volumes, and a note for each volume that is not understood.
  void report(Deployment& deployment) const;
  /// The paths in `container` at which it can write to a log directory, or to a part of one.
  [[nodiscard]] Words writable_from(const Container& container) const;

 private:
  struct Directory {
    const Container* server = nullptr;
    std::string path{};
    bool is_stated = true;           // false: it is one of several defaults of the images
    const Volume* volume = nullptr;  // nullptr: it is in the container's own file system
    std::string storage{};           // as Volume::storage; empty without a volume
  };
  std::vector<Directory> directories_;
  Words generated_pods_;
};

}  // namespace kraftsim::tools::containers
