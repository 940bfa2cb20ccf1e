// A partition's status combines three znodes: the topic's assignment, the topic's configuration and its own state.
#include "sim/model/zookeeper/partition_status.hpp"

#include "sim/model/zookeeper/detail/topic_config.hpp"

namespace kraftsim::zookeeper {
namespace {

/// nullptr if there is none, or if the topic is marked for deletion: clients then no longer see its partitions.
const Znode* find_state(const ZnodeTree& tree, PartitionKey key) {
  return tree.find(topic_path(Path::Kind::kDeleteTopic, key.topic)) == nullptr ? tree.find(state_path(key)) : nullptr;
}

/// The path is that of a topic whose assignment has been changed, and not created or deleted.
bool is_reassigned(const ZnodeTree& tree, const Path& path) {
  const Znode* const znode = path.kind == Path::Kind::kTopic ? tree.find(path) : nullptr;
  return znode != nullptr && znode->version > 0;
}

/// Passes one partition of the topic, or all of them. One without a state has no replicas.
template <class Each>
void read_topic(const PartitionStatusReader& reader, TopicNumber topic, std::optional<std::int32_t> only, Each each) {
  const Znode* const znode = reader.tree.find(topic_path(topic));
  if (znode == nullptr && !only) return;
  const AssignmentData none;
  const AssignmentData& assignment = znode == nullptr ? none : as<AssignmentData>(znode->data);
  const auto count = static_cast<std::int32_t>(assignment.partitions.size());
  const std::int32_t min_insync = own_min_insync(reader.tree, topic);
  cluster::PartitionStatus status{.topic = reader.topic_name(topic)};
  for (std::int32_t index = only.value_or(0); index < (only ? *only + 1 : count); ++index) {
    const Znode* const written = find_state(reader.tree, {topic, index});
    if (written == nullptr || index >= count) {
      each(cluster::PartitionStatus{.topic = status.topic, .index = index});
      continue;
    }
    const Replicas& replicas = assignment.partitions[static_cast<std::size_t>(index)];
    const auto& state = as<PartitionState>(written->data);
    status.index = index;
    status.leader = state.leader == kNoLeader ? std::nullopt : std::optional(state.leader);
    status.replicas.assign(replicas.begin(), replicas.end());
    status.isr.assign(state.isr.begin(), state.isr.end());
    const auto moving = assignment.reassignments.find(index);
    status.adding =
        moving == assignment.reassignments.end() ? 0 : static_cast<std::int32_t>(moving->second.adding.size());
    const auto broker = reader.brokers.find(status.leader.value_or(replicas.front()));
    const data::ReplicaConfig config = broker == reader.brokers.end() ? data::replica_config({}) : broker->second;
    status.min_isr = config.effective_min_isr(min_insync, replicas.size());
    status.max_lag = config.lag_time_max;
    each(status);
  }
}

void add_topic(const PartitionStatusReader& reader, TopicNumber topic, std::optional<std::int32_t> only,
               cluster::LeadershipsChanged& changed) {
  read_topic(reader, topic, only, [&](const cluster::PartitionStatus& status) { changed.add(status); });
}

}  // namespace

cluster::LeadershipsChanged PartitionStatusReader::leaderships() const {
  cluster::LeadershipsChanged changed{.is_complete = true};
  for (const std::int32_t number : tree.children(path(Path::Kind::kTopics))) {
    add_topic(*this, TopicNumber(number), std::nullopt, changed);
  }
  return changed;
}

void PartitionStatusReader::add_leaderships(const Path& path, cluster::LeadershipsChanged& changed) const {
  if (path.kind == Path::Kind::kPartitionState) add_topic(*this, TopicNumber(path.first), path.second, changed);
  if (path.kind == Path::Kind::kTopicConfig || path.kind == Path::Kind::kDeleteTopic || is_reassigned(tree, path)) {
    add_topic(*this, TopicNumber(path.first), std::nullopt, changed);
  }
}

void PartitionStatusReader::visit_all(const cluster::PartitionVisitor& visitor) const {
  for (const std::int32_t number : tree.children(path(Path::Kind::kTopics))) {
    read_topic(*this, TopicNumber(number), std::nullopt, [&](const cluster::PartitionStatus& status) {
      if (!status.replicas.empty()) visitor(status, {});
    });
  }
}

}  // namespace kraftsim::zookeeper
