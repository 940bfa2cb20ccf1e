// Translates the committed znodes of partitions into cluster::PartitionStatus.
// Znodes know a topic by its number, so the caller supplies the names.
#pragma once

#include <functional>
#include <map>
#include <string>

#include "sim/model/data/config.hpp"
#include "sim/model/spec/partition_status.hpp"
#include "sim/model/zookeeper/ensemble/znode_tree.hpp"

namespace kraftsim::zookeeper {

struct PartitionStatusReader {
  const ZnodeTree& tree;
  const std::map<NodeId, data::ReplicaConfig>& brokers;  // with which each broker last started
  std::function<std::string(TopicNumber)> topic_name;

  /// Every partition, in order of topic number and index.
  void visit_all(const cluster::PartitionVisitor& visitor) const;
};

}  // namespace kraftsim::zookeeper
