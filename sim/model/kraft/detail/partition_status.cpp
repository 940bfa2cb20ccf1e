// Changes are read from the difference between two images, so their cost is proportional to that difference.
#include "sim/model/kraft/detail/partition_status.hpp"

#include "core/metadata/partition_change.hpp"
#include "sim/model/kraft/host.hpp"
#include "sim/model/spec/keys/keys.hpp"

namespace kraftsim::kraft_host {
namespace {

[[gnu::noinline]] const data::ReplicaConfig& look_up_config(const cluster::ClusterSpec& spec, ReplicaConfigs& cache,
                                                            kraft::NodeId broker) {
  const auto node = std::ranges::find(spec.brokers, broker, &cluster::NodeSpec::id);
  return cache[broker] = data::replica_config(node == spec.brokers.end() ? cluster::ConfigValues{} : node->config);
}

/// An ISR expansion and a clean election can commit together. Returns the state between them, without which the new
/// leader would seem to come from outside the ISR.
[[gnu::noinline]] std::optional<kraft::metadata::Partition> expansion_before_election(
    const kraft::metadata::Partition& before, const kraft::metadata::Partition& after) {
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
  status_.max_lag = config.lag_time_max;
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

void LeadershipWriter::begin_topic(const kraft::TopicId& id, const Topic* before, const Topic* after) {
  if (changed_.partitions.capacity() == 0) {
    constexpr std::size_t kUsualPartitions = 16;
    changed_.partitions.reserve(kUsualPartitions);
    changed_.brokers.reserve(3 * kUsualPartitions);
    changed_.assigned.reserve(3 * kUsualPartitions);
    for (const Host& host : hosts_) {
      if (!host.failed_log_dirs.empty() && host.broker() != nullptr) with_failed_dirs_.push_back(&host);
    }
  }
  topic_ = id;
  reader_.begin_topic(id, (after == nullptr ? before : after)->name);
  if (after != nullptr) return;
  if (const kraft::TopicId* const successor = image_.topics_by_name.find(before->name))
    recreated_.push_back(*successor);
}

[[gnu::flatten]] void LeadershipWriter::add(kraft::PartitionId index, const Partition* before, const Partition* after) {
  if (after == nullptr) return changed_.add(reader_.read(index, nullptr));
  const auto was_in_sync = [&](kraft::NodeId member) { return kraft::metadata::contains(before->isr, member); };
  if (before != nullptr && before->leader != after->leader && !std::ranges::all_of(after->isr, was_in_sync)) {
    if (const auto between = expansion_before_election(*before, *after)) add(index, nullptr, &*between);
  }
  changed_.add(reader_.read(index, after));
  for (const Host* host : with_failed_dirs_) {
    if (!kraft::metadata::contains(after->isr, host->id)) continue;
    const kraft::DirectoryId directory = host->broker()->directory_of({topic_, index}, *host->image());
    if (std::ranges::none_of(host->failed_log_dirs, [&](std::int32_t n) { return host->log_dir(n) == directory; }))
      continue;
    changed_.add_failed(host->id);
  }
}

void LeadershipWriter::add_topic(const kraft::TopicId& id) {
  const Topic* const topic = image_.topics.find(id);
  if (topic == nullptr) return;
  begin_topic(id, nullptr, topic);
  for (const auto& [index, partition] : topic->partitions) add(index, nullptr, &partition);
}

void LeadershipWriter::add_reconfigured(const kraft::metadata::Image& before) {
  for (const kraft::TopicId& id : recreated_) add_topic(id);
  const auto min_insync = [](const auto* configs) {
    const std::string* const value = configs == nullptr ? nullptr : configs->find(keys::kMinInsyncReplicas.name);
    return value == nullptr ? std::string_view() : std::string_view(*value);
  };
  before.settings.configs.diff(image_.settings.configs, [&](const auto& resource, const auto* was, const auto* is) {
    if (min_insync(was) == min_insync(is)) return;
    if (resource.type != decltype(resource.type)::kTopic) {
      add_all();
    } else if (const kraft::TopicId* const id = before.topics_by_name.find(resource.name)) {
      add_topic(*id);
    }
  });
}

void LeadershipWriter::add_all() {
  changed_.is_complete = true;
  for (const auto& [id, topic] : image_.topics) add_topic(id);
}

}  // namespace kraftsim::kraft_host
