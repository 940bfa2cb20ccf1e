// Kafka assigns the leaders of a topic's partitions in turn, so as many partitions as brokers have every leader.
#include "sim/model/spec/sampled_partitions.hpp"

#include <algorithm>
#include <map>
#include <utility>

namespace kraftsim::cluster {
namespace {

/// The number of partitions that are used whatever their class.
std::int32_t leading_partitions(const ClusterSpec& spec) {
  std::int32_t count = 0;
  for (const DataClients& clients : spec.workload.data_clients) {
    count = std::max(count, clients.partitions - clients.class_partitions);
  }
  return count;
}

}  // namespace

std::vector<PartitionPlace> sampled_partitions(const ClusterSpec& spec) {
  const std::vector<DataClients>& clients = spec.workload.data_clients;
  const std::int32_t leading = leading_partitions(spec);
  const std::int64_t per_class =
      std::ranges::any_of(clients, &DataClients::samples_classes) ? std::ssize(spec.initial_brokers()) : 0;
  const bool has_groups = std::ranges::any_of(clients, &DataClients::is_group);

  std::vector<PartitionPlace> places;
  std::vector<PartitionPlace> skipped_offsets;
  std::map<std::pair<std::int32_t, std::int32_t>, std::int64_t> taken;  // by class
  std::int32_t first = 0;
  for (const TopicSpec& topics : spec.topics) {
    if (topics.is_implicit) break;
    std::int64_t& of_class = taken[{topics.replication, topics.min_insync}];
    const auto wants_more = [&] { return std::ssize(places) < leading || of_class < per_class; };
    const std::optional<std::int32_t> offsets = topics.find(kOffsetsTopic);
    for (std::int32_t number = 0; number < topics.count && (wants_more() || number <= offsets); ++number) {
      const auto group = static_cast<std::size_t>(&topics - spec.topics.data());
      if (!spec.workload.requests.empty() && spec.workload.deletes(initial_topic_name(spec, group, number))) continue;
      for (std::int32_t partition = 0; partition < topics.partitions; ++partition) {
        if (number == offsets && std::ssize(places) >= leading) {
          if (has_groups) skipped_offsets.push_back({first + number, partition});
          continue;
        }
        if (!wants_more()) break;
        // A group's partition of the offsets topic must not fall into a gap of the sample, which clients use by index.
        places.insert(places.end(), skipped_offsets.begin(), skipped_offsets.end());
        skipped_offsets.clear();
        places.push_back({first + number, partition});
        ++of_class;
      }
    }
    first += topics.count;
  }
  return places;
}

void sample_every_class(ClusterSpec& spec) {
  const auto all = static_cast<std::int32_t>(sampled_partitions(spec).size());
  if (all <= leading_partitions(spec)) return;
  for (DataClients& clients : spec.workload.data_clients) {
    if (!clients.samples_classes) continue;
    clients.class_partitions += all - clients.partitions;
    clients.partitions = all;
  }
}

}  // namespace kraftsim::cluster
