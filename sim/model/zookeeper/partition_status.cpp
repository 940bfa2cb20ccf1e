// A partition's status combines three znodes: the topic's assignment, the topic's configuration and its own state.
#include "sim/model/zookeeper/partition_status.hpp"

#include "sim/model/zookeeper/detail/topic_config.hpp"

namespace kraftsim::zookeeper {
namespace {

/// nullptr if there is none, or if the topic is marked for deletion: clients then no longer see its partitions.
const Znode* find_state(const ZnodeTree& tree, PartitionKey key) {
  return tree.find(topic_path(Path::Kind::kDeleteTopic, key.topic)) == nullptr ? tree.find(state_path(key)) : nullptr;
}

}  // namespace

void PartitionStatusReader::visit_all(const cluster::PartitionVisitor& visitor) const {
  for (const std::int32_t number : tree.children(path(Path::Kind::kTopics))) {
    const TopicNumber topic(number);
    const auto& assignment = as<AssignmentData>(tree.find(topic_path(topic))->data);
    const std::int32_t min_insync = own_min_insync(tree, topic);
    cluster::PartitionStatus status{.topic = topic_name(topic)};
    for (std::int32_t index = 0; index < std::ssize(assignment.partitions); ++index) {
      const Znode* const written = find_state(tree, {topic, index});
      if (written == nullptr) continue;
      const Replicas& replicas = assignment.partitions[static_cast<std::size_t>(index)];
      const auto& state = as<PartitionState>(written->data);
      status.index = index;
      status.leader = state.leader == kNoLeader ? std::nullopt : std::optional(state.leader);
      status.replicas.assign(replicas.begin(), replicas.end());
      status.isr.assign(state.isr.begin(), state.isr.end());
      const auto moving = assignment.reassignments.find(index);
      status.adding =
          moving == assignment.reassignments.end() ? 0 : static_cast<std::int32_t>(moving->second.adding.size());
      const auto broker = brokers.find(status.leader.value_or(replicas.front()));
      const data::ReplicaConfig config = broker == brokers.end() ? data::replica_config({}) : broker->second;
      status.min_isr = config.effective_min_isr(min_insync, replicas.size());
      visitor(status, {});
    }
  }
}

}  // namespace kraftsim::zookeeper
