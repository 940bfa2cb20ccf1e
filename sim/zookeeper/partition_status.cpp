// A partition's status combines three znodes: the topic's assignment, the topic's configuration and its own state.
#include "sim/zookeeper/partition_status.hpp"

#include "sim/zookeeper/topic_config.hpp"

namespace kraftsim::zookeeper {
namespace {

cluster::PartitionStatus read_status(const PartitionStatusReader& reader, TopicNumber topic, std::int32_t index) {
  cluster::PartitionStatus status{.topic = reader.topic_name(topic), .index = index};
  const Znode* const assignment = reader.tree.find(topic_path(topic));
  const Znode* const znode = reader.tree.find(state_path({topic, index}));
  if (assignment == nullptr || znode == nullptr) return status;
  const std::vector<Replicas>& partitions = as<AssignmentData>(assignment->data).partitions;
  if (index >= std::ssize(partitions)) return status;
  const Replicas& replicas = partitions[static_cast<std::size_t>(index)];
  const auto& state = as<PartitionState>(znode->data);
  status.replicas.assign(replicas.begin(), replicas.end());
  status.isr.assign(state.isr.begin(), state.isr.end());
  if (state.leader != kNoLeader) status.leader = state.leader;
  const auto broker = reader.brokers.find(status.leader.value_or(replicas.front()));
  const data::ReplicaConfig config = broker == reader.brokers.end() ? data::replica_config({}) : broker->second;
  status.min_isr = config.effective_min_isr(own_min_insync(reader.tree, topic), replicas.size());
  return status;
}

}  // namespace

std::vector<cluster::PartitionStatus> PartitionStatusReader::all() const {
  std::vector<cluster::PartitionStatus> statuses;
  for (const std::int32_t number : tree.children(path(Path::Kind::kTopics))) {
    const TopicNumber topic(number);
    const auto count = std::ssize(as<AssignmentData>(tree.find(topic_path(topic))->data).partitions);
    for (std::int32_t index = 0; index < count; ++index) {
      cluster::PartitionStatus status = read_status(*this, topic, index);
      if (!status.replicas.empty()) statuses.push_back(std::move(status));
    }
  }
  return statuses;
}

void PartitionStatusReader::add_if_partition(const Path& path, cluster::PartitionsChanged& changed) const {
  if (path.kind != Path::Kind::kPartitionState) return;
  changed.partitions.push_back(read_status(*this, TopicNumber(path.first), path.second));
}

}  // namespace kraftsim::zookeeper
