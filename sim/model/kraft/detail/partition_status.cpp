// The settings of each broker are looked up once.
#include "sim/model/kraft/detail/partition_status.hpp"

#include "core/metadata/partition_change.hpp"

namespace kraftsim::kraft_host {
namespace {

[[gnu::noinline]] const data::ReplicaConfig& look_up_config(const cluster::ClusterSpec& spec, ReplicaConfigs& cache,
                                                            kraft::NodeId broker) {
  const auto node = std::ranges::find(spec.brokers, broker, &cluster::NodeSpec::id);
  return cache[broker] = data::replica_config(node == spec.brokers.end() ? cluster::ConfigValues{} : node->config);
}

}  // namespace

void StatusReader::begin_topic(const kraft::TopicId& id, const std::string& name) {
  status_.topic = name;
  topic_min_isr_ = image_.topics.contains(id) ? kraft::metadata::rules_of(image_, id, {.min_isr = 0}).min_isr : 0;
}

const cluster::PartitionStatus& StatusReader::read(kraft::PartitionId index,
                                                   const kraft::metadata::Partition* partition) {
  if (partition == nullptr) return status_ = {.topic = status_.topic, .index = index.value()};
  status_.index = index.value();
  status_.leader = partition->leader == kraft::records::kNoLeader ? std::nullopt : std::optional(partition->leader);
  status_.replicas = partition->replicas;
  status_.isr = partition->isr;
  status_.adding = partition->reassignment ? static_cast<std::int32_t>(partition->reassignment->adding.size()) : 0;
  const kraft::NodeId enforcer = status_.leader.value_or(partition->replicas.front());
  const auto cached = configs_.find(enforcer);
  const data::ReplicaConfig& config =
      cached == configs_.end() ? look_up_config(spec_, configs_, enforcer) : cached->second;
  status_.min_isr = config.effective_min_isr(topic_min_isr_, partition->replicas.size());
  return status_;
}

void visit_partition_statuses(const kraft::metadata::Image& image, const cluster::ClusterSpec& spec,
                              const cluster::PartitionVisitor& visitor) {
  ReplicaConfigs configs;
  StatusReader reader(image, spec, configs);
  for (const auto& [id, topic] : image.topics) {
    reader.begin_topic(id, topic.name);
    for (const auto& [index, partition] : topic.partitions) {
      const std::size_t last_known = partition.last_known_leader == kraft::records::kNoLeader ? 0 : 1;
      visitor(reader.read(index, &partition),
              {.elr = {partition.eligible_leader_replicas.data(), partition.eligible_leader_replicas.size()},
               .last_known = {&partition.last_known_leader, last_known}});
    }
  }
}

}  // namespace kraftsim::kraft_host
