// PartitionsInUse: finds, in the metadata of a KRaft cluster, the partitions that clients use. The data plane knows
// them by their place among the initial topics, the log by a topic id that is given out as the topic is created.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "core/metadata/image.hpp"
#include "core/node/raft_news.hpp"
#include "sim/model/data/data_plane.hpp"

namespace kraftsim::kraft_host {

class PartitionsInUse {
 public:
  PartitionsInUse(const cluster::ClusterSpec& spec, const data::DataPlane& data);

  /// What `news` change about them, as the image says that came of it.
  [[nodiscard]] data::DataPlane::News look(const kraft::node::RaftNews& news, const kraft::metadata::Image& image);
  /// All of them, as the image has them.
  [[nodiscard]] data::DataPlane::News all(const kraft::metadata::Image& image) const;
  /// Their topics and numbers, by index.
  [[nodiscard]] std::vector<std::pair<std::string, kraft::PartitionId>> names() const;
  /// The indexes of those for which `wanted` holds.
  [[nodiscard]] std::vector<data::PartitionIndex> those(const auto& wanted) const {
    std::vector<data::PartitionIndex> indexes;
    for (const auto& [id, index] : known_) {
      if (wanted(id)) indexes.push_back(index);
    }
    return indexes;
  }
  [[nodiscard]] std::optional<data::PartitionIndex> find(const kraft::metadata::TopicPartition& id) const;
  [[nodiscard]] const kraft::metadata::TopicPartition& operator[](data::PartitionIndex index) const {
    return ids_.at(static_cast<std::size_t>(index.value()));
  }

 private:
  void note_topic(const std::string& name, const kraft::TopicId& id);
  void add(const kraft::metadata::TopicPartition& id, const kraft::metadata::Image& image,
           data::DataPlane::News& news) const;

  std::map<std::string, std::vector<data::PartitionIndex>> topics_;  // by name
  std::vector<kraft::PartitionId> numbers_;                          // within their topics, by index
  std::vector<kraft::metadata::TopicPartition> ids_;                 // by index, as far as they exist
  std::map<kraft::metadata::TopicPartition, data::PartitionIndex> known_;
};

}  // namespace kraftsim::kraft_host
