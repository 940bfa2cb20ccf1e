// Changes are read from the difference between two images, so their cost is proportional to that difference.
#include "sim/kraft/partition_status.hpp"

#include <iterator>
#include <map>

#include "core/metadata/partition_change.hpp"
#include "sim/data/config.hpp"

namespace kraftsim::kraft_host {
namespace {

class StatusReader {
 public:
  StatusReader(const kraft::metadata::Image& image, const cluster::ClusterSpec& spec) : image_(image), spec_(spec) {}

  cluster::PartitionStatus read(const kraft::TopicId& id, const kraft::metadata::Topic& topic, kraft::PartitionId index,
                                const kraft::metadata::Partition& partition) {
    cluster::PartitionStatus status{.topic = topic.name,
                                    .index = index.value(),
                                    .replicas = {partition.replicas.begin(), partition.replicas.end()},
                                    .isr = {partition.isr.begin(), partition.isr.end()}};
    if (partition.leader != kraft::records::kNoLeader) status.leader = partition.leader;
    if (topic_ != id) {
      topic_ = id;
      topic_min_isr_ = kraft::metadata::rules_of(image_, id, {.min_isr = 0}).min_isr;
    }
    const data::ReplicaConfig& config = config_of(status.leader.value_or(partition.replicas.front()));
    status.min_isr = config.effective_min_isr(topic_min_isr_, status.replicas.size());
    return status;
  }

 private:
  const data::ReplicaConfig& config_of(kraft::NodeId broker) {
    const auto [known, is_new] = configs_.try_emplace(broker);
    if (is_new) {
      const auto node = std::ranges::find(spec_.brokers, broker, &cluster::NodeSpec::id);
      known->second = data::replica_config(node == spec_.brokers.end() ? cluster::ConfigValues{} : node->config);
    }
    return known->second;
  }

  const kraft::metadata::Image& image_;
  const cluster::ClusterSpec& spec_;
  std::map<kraft::NodeId, data::ReplicaConfig> configs_;
  std::optional<kraft::TopicId> topic_;
  std::int32_t topic_min_isr_ = 0;
};

/// An ISR expansion and a clean election can commit together. Returns the state between them, without which the new
/// leader would seem to come from outside the ISR.
std::optional<kraft::metadata::Partition> expansion_before_election(const kraft::metadata::Partition& before,
                                                                    const kraft::metadata::Partition& after) {
  const bool had_leader = before.leader != kraft::records::kNoLeader;
  if (!had_leader || after.leader == before.leader || after.is_recovering) return std::nullopt;
  kraft::metadata::Partition between = before;
  for (const kraft::NodeId member : after.isr) {
    const bool known = kraft::metadata::contains(before.isr, member) ||
                       kraft::metadata::contains(before.eligible_leader_replicas, member);
    if (!known) between.isr.push_back(member);
  }
  return between.isr.size() > before.isr.size() ? std::optional(between) : std::nullopt;
}

}  // namespace

std::vector<cluster::PartitionStatus> partition_statuses(const kraft::metadata::Image& image,
                                                         const cluster::ClusterSpec& spec) {
  StatusReader reader(image, spec);
  std::vector<cluster::PartitionStatus> statuses;
  for (const auto& [id, topic] : image.topics) {
    for (const auto& [index, partition] : topic.partitions) {
      statuses.push_back(reader.read(id, topic, index, partition));
    }
  }
  return statuses;
}

cluster::PartitionsChanged changed_partitions(const kraft::metadata::Image& before, const kraft::metadata::Image& after,
                                              const cluster::ClusterSpec& spec) {
  using kraft::metadata::Partition;
  using kraft::metadata::Topic;
  StatusReader reader(after, spec);
  cluster::PartitionsChanged changed;
  std::vector<cluster::PartitionStatus> existing;
  const Topic none;
  before.topics.diff(after.topics, [&](const kraft::TopicId& id, const Topic* old_topic, const Topic* new_topic) {
    const Topic& was = old_topic == nullptr ? none : *old_topic;
    const Topic& is = new_topic == nullptr ? none : *new_topic;
    was.partitions.diff(is.partitions, [&](kraft::PartitionId index, const Partition* old, const Partition* now) {
      if (now == nullptr) {
        changed.partitions.push_back({.topic = was.name, .index = index.value()});
        return;
      }
      if (const auto between = old == nullptr ? std::nullopt : expansion_before_election(*old, *now)) {
        existing.push_back(reader.read(id, is, index, *between));
      }
      existing.push_back(reader.read(id, is, index, *now));
    });
  });
  // A configuration change can alter min.insync.replicas of any partition.
  if (before.settings.configs != after.settings.configs) existing = partition_statuses(after, spec);
  std::ranges::move(existing, std::back_inserter(changed.partitions));
  return changed;
}

}  // namespace kraftsim::kraft_host
