// Partition.isUnderReplicated and Partition.isUnderMinIsr.
#include "sim/zookeeper/replica_metrics.hpp"

#include "sim/zookeeper/topic_config.hpp"

namespace kraftsim::zookeeper {

std::map<NodeId, cluster::ControlPlane::LedCounts> replica_metrics(
    const ZnodeTree& tree, const std::map<NodeId, data::ReplicaConfig>& brokers) {
  std::map<NodeId, cluster::ControlPlane::LedCounts> counts;
  for (const auto& [broker, config] : brokers) counts[broker] = {};
  for (const std::int32_t number : tree.children(path(Path::Kind::kTopics))) {
    const TopicNumber topic(number);
    const std::int32_t own = own_min_insync(tree, topic);
    std::int32_t partition = 0;
    for (const Replicas& replicas : as<AssignmentData>(tree.find(topic_path(topic))->data).partitions) {
      const Znode* const znode = tree.find(state_path({topic, partition++}));
      if (znode == nullptr) continue;
      const auto& state = as<PartitionState>(znode->data);
      const auto leader = brokers.find(state.leader);
      if (leader == brokers.end()) continue;
      const std::int32_t min_isr = leader->second.effective_min_isr(own, replicas.size());
      if (state.isr.size() < replicas.size()) ++counts[state.leader].under_replicated;
      if (std::ssize(state.isr) < min_isr) ++counts[state.leader].under_min_isr;
    }
  }
  return counts;
}

}  // namespace kraftsim::zookeeper
