// A cluster's metadata as a tree of directories and files, as kafka-metadata-shell shows them: /image/topics/byName/...
//
// Folders are opened only when somebody looks into them: a cluster may have millions of partitions.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <string>

#include "sim/ops/storage/cluster_state.hpp"

namespace kraftsim::tools {

struct MetadataNode {
  using Children = std::map<std::string, MetadataNode>;

  std::string text{};                // of a file
  std::function<Children()> open{};  // of a directory

  [[nodiscard]] bool is_directory() const { return open != nullptr; }
};

/// The root. Names and texts are those of Kafka 4.1.1 (org.apache.kafka.image.node), but for quotas of everybody:
/// Kafka leaves them out of the names, and then finds no such file.
[[nodiscard]] MetadataNode metadata_tree(std::shared_ptr<const ClusterState> state);

}  // namespace kraftsim::tools
