// Which partitions lie in a directory is looked for when it fails, as for brokers (image.hpp says why).
#include "core/metadata/directory_control.hpp"

#include <algorithm>
#include <set>
#include <utility>

namespace kraft::metadata {
namespace {

using records::MetadataRecords;

/// Records the directory, which never causes an unclean election.
Error assign(const Image& image, const AssignReplicasToDirsRequest& request, const DirectoryId& directory,
             const TopicPartition& id, ElectionRules rules, MetadataRecords& records) {
  if (!image.topics.contains(id.topic_id)) return Error::kUnknownTopicId;
  const Partition* const partition = image.partition(id);
  if (partition == nullptr) return Error::kUnknownTopicOrPartition;
  const NodeId broker = request.broker_id;
  if (!contains(partition->replicas, broker)) return Error::kNotLeaderOrFollower;
  const PartitionWish wish{.directory = std::pair(broker, directory)};
  rules.heeds_unclean = false;
  // Unlike Kafka, which looks at the replica's previous directory, never elect it into an offline one.
  BrokerShift shift;
  if (partition->leader != broker && !image.brokers.find(broker)->has_online(directory)) shift.leaving = broker;
  if (auto record = change_partition(image, id, *partition, wish, rules, shift)) records.push_back(std::move(*record));
  return Error::kNone;
}

/// Takes a replica whose directory has failed out of the ISR.
void take_offline(const Image& image, NodeId broker, const TopicPartition& id, const ElectionRules& rules,
                  MetadataRecords& records) {
  const Partition& partition = *image.partition(id);
  const auto rest = without(partition.isr, broker);  // by name: g++ 12 warns of the same in one expression
  const PartitionWish wish{.isr = rest};
  if (auto record = change_partition(image, id, partition, wish, rules, {.leaving = broker})) {
    records.push_back(std::move(*record));
  }
}

}  // namespace

Decision<AssignReplicasToDirsResponse> decide(const Image& image, const AssignReplicasToDirsRequest& request,
                                              const ElectionRules& rules) {
  const Broker* const broker = image.brokers.find(request.broker_id);
  if (broker == nullptr || broker->epoch != request.broker_epoch) {
    return {.records = {}, .response = {.error_code = Error::kStaleBrokerEpoch}, .refused = true};
  }
  Decision<AssignReplicasToDirsResponse> decision;
  std::set<TopicPartition> offline;
  for (const auto& [directory, topics] : request.directories) {
    auto& told = decision.response.directories.emplace_back();
    told.id = directory;
    for (const auto& [topic, partitions] : topics) {
      auto& lying = told.topics.emplace_back();
      lying.topic_id = topic;
      for (const auto& [partition] : partitions) {
        const Error error = assign(image, request, directory, {topic, partition}, rules, decision.records);
        lying.partitions.push_back({.partition_index = partition, .error_code = error});
        if (error == Error::kNone && !broker->has_online(directory)) offline.insert({topic, partition});
      }
    }
  }
  for (const TopicPartition& id : offline) take_offline(image, request.broker_id, id, rules, decision.records);
  return decision;
}

void append_changes_of_failed(const Image& image, NodeId id, std::span<const DirectoryId> failed,
                              MetadataRecords& records, const ElectionRules& rules) {
  const Broker& broker = *image.brokers.find(id);
  const auto has_failed = [&](const DirectoryId& directory) { return contains(failed, directory); };
  if (std::ranges::none_of(broker.log_dirs, has_failed)) return;  // the controller has heard of them
  for (const TopicPartition& replica : image.replicas_on(id)) {
    const DirectoryId directory = image.partition(replica)->directory_of(id);
    if (has_failed(directory) && contains(broker.log_dirs, directory)) take_offline(image, id, replica, rules, records);
  }
  records::BrokerRegistrationChangeRecord change{.broker_id = id, .broker_epoch = broker.epoch};
  std::ranges::copy_if(broker.log_dirs, std::back_inserter(change.log_dirs),
                       [&](const DirectoryId& directory) { return !has_failed(directory); });
  records.push_back(std::move(change));
}

Error check_log_dirs(const Image& image, const BrokerRegistrationRequest& request) {
  const auto& own = request.log_dirs;
  for (auto directory = own.begin(); directory != own.end(); ++directory) {
    if (is_reserved(*directory) || std::find(own.begin(), directory, *directory) != directory) {
      return Error::kInvalidRegistration;
    }
    for (const auto& [id, broker] : image.brokers) {
      if (id != request.broker_id && contains(broker.log_dirs, *directory)) return Error::kInvalidRegistration;
    }
  }
  return Error::kNone;
}

}  // namespace kraft::metadata
