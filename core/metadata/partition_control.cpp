// Everything here walks the partitions concerned and asks `change_partition` what becomes of each.
#include "core/metadata/partition_control.hpp"

#include <algorithm>
#include <utility>

#include "core/metadata/apply.hpp"

namespace kraft::metadata {
namespace {

using records::kNoLeader;
using records::kNoLeaderChange;
using records::MetadataRecords;

bool is_subset_without_repeats(const Replicas& isr, const Replicas& replicas) {
  for (auto it = isr.begin(); it != isr.end(); ++it) {
    if (!contains(replicas, *it) || std::find(isr.begin(), it, *it) != it) return false;
  }
  return true;
}

using AskedPartition = AlterPartitionRequest::TopicData::PartitionData;
using AlteredPartition = AlterPartitionResponse::TopicData::PartitionData;

/// The checks in Kafka's order (ReplicationControlManager.validateAlterPartitionData).
Error validate(const Image& image, const Partition& partition, NodeId broker, const AskedPartition& request,
               const Replicas& new_isr) {
  // The leader is ahead of this controller, which therefore cannot be the active one for long.
  if (request.leader_epoch > partition.leader_epoch || request.partition_epoch > partition.partition_epoch) {
    return Error::kNotController;
  }
  if (request.leader_epoch < partition.leader_epoch) return Error::kFencedLeaderEpoch;
  if (broker != partition.leader) return Error::kInvalidRequest;
  if (request.partition_epoch < partition.partition_epoch) return Error::kInvalidUpdateVersion;
  if (!is_subset_without_repeats(new_isr, partition.replicas)) return Error::kInvalidRequest;
  if (!contains(new_isr, broker)) return Error::kInvalidRequest;
  // A recovering leader is alone in the ISR, and only an election makes it recover (KIP-704).
  const bool recovers = request.leader_recovery_state == records::kRecovering;
  if (recovers && (new_isr.size() > 1 || !partition.is_recovering)) return Error::kInvalidRequest;
  // A process that the leader knew and that has gone since is not the one that is there now (KIP-903).
  const auto eligible = [&](const auto& replica) {
    return image.is_active(replica.broker_id) && (replica.broker_epoch == BrokerEpoch(-1) ||
                                                  replica.broker_epoch == image.brokers.find(replica.broker_id)->epoch);
  };
  return std::ranges::all_of(request.new_isr_with_epochs, eligible) ? Error::kNone : Error::kIneligibleReplica;
}

/// Of a partition that there is. The answer tells its leader what has become of it.
AlteredPartition alter(const Image& image, NodeId broker, const TopicPartition& id, const AskedPartition& asked,
                       const ElectionRules& rules, MetadataRecords& records) {
  Partition partition = *image.partition(id);
  Replicas new_isr;
  for (const auto& replica : asked.new_isr_with_epochs) new_isr.push_back(replica.broker_id);
  const auto refuse = [&](Error error) {
    return AlteredPartition{.partition_index = id.partition_id, .error_code = error};
  };
  const Error error = validate(image, partition, broker, asked, new_isr);
  if (error != Error::kNone) return refuse(error);
  const PartitionWish wish{.isr = new_isr, .recovered = asked.leader_recovery_state == records::kRecovered};
  if (auto record = change_partition(image, id, partition, wish, rules)) {
    change(partition, *record);
    records.push_back(std::move(*record));
    // This may have ended a reassignment, and with it the leadership of who asks.
    if (partition.leader != broker) return refuse(Error::kNewLeaderElected);
  }
  return {.partition_index = id.partition_id,
          .leader_id = partition.leader,
          .leader_epoch = partition.leader_epoch,
          .isr = {partition.isr.begin(), partition.isr.end()},
          .leader_recovery_state = partition.is_recovering ? records::kRecovering : records::kRecovered,
          .partition_epoch = partition.partition_epoch};
}

bool needs_election(const Partition& partition, bool unclean) {
  return unclean ? partition.leader == kNoLeader : partition.leader != partition.replicas.front();
}

Error elect(const Image& image, const TopicPartition& id, bool unclean, const ElectionRules& rules,
            MetadataRecords& records) {
  const Partition* const partition = image.partition(id);
  if (partition == nullptr) return Error::kUnknownTopicOrPartition;
  if (!needs_election(*partition, unclean)) return Error::kElectionNotNeeded;
  const Election election = unclean ? Election::kUnclean : Election::kPreferred;
  auto record = change_partition(image, id, *partition, {.election = election}, rules);
  if (!record) return unclean ? Error::kEligibleLeadersNotAvailable : Error::kPreferredLeaderNotAvailable;
  records.push_back(std::move(*record));
  return Error::kNone;
}

}  // namespace

void append_changes_without(const Image& image, const BrokerShift& shift, MetadataRecords& records,
                            const ElectionRules& rules) {
  const NodeId broker = shift.leaving.value();
  for (const auto& [topic_id, topic] : image.topics) {
    for (const auto& [partition_id, partition] : topic.partitions) {
      if (!contains(partition.replicas, broker)) continue;
      const bool eligible = shift.unclean && contains(partition.eligible_leader_replicas, broker);
      if (!contains(partition.isr, broker) && !eligible) continue;
      const PartitionWish wish{.isr = without(partition.isr, broker)};
      if (auto record = change_partition(image, {topic_id, partition_id}, partition, wish, rules, shift)) {
        records.push_back(std::move(*record));
      }
    }
  }
}

void append_changes_with(const Image& image, NodeId broker, MetadataRecords& records, const ElectionRules& rules) {
  const BrokerShift shift{.returning = broker};
  for (const auto& [id, unit] : image.leaderless) {
    if (auto record = change_partition(image, id, *image.partition(id), {}, rules, shift)) {
      records.push_back(std::move(*record));
    }
  }
}

Decision<AlterPartitionResponse> decide(const Image& image, const AlterPartitionRequest& request,
                                        const ElectionRules& rules) {
  const Broker* const broker = image.brokers.find(request.broker_id);
  if (broker == nullptr || broker->epoch != request.broker_epoch) {
    return {.records = {}, .response = {.error_code = Error::kStaleBrokerEpoch}, .refused = true};
  }
  Decision<AlterPartitionResponse> decision;
  for (const auto& topic : request.topics) {
    auto& altered = decision.response.topics.emplace_back();
    altered.topic_id = topic.topic_id;
    for (const AskedPartition& asked : topic.partitions) {
      const TopicPartition id{topic.topic_id, asked.partition_index};
      if (image.partition(id) == nullptr) {
        const bool has_topic = image.topics.contains(topic.topic_id);
        const Error error = has_topic ? Error::kUnknownTopicOrPartition : Error::kUnknownTopicId;
        altered.partitions.push_back({.partition_index = asked.partition_index, .error_code = error});
      } else {
        altered.partitions.push_back(alter(image, request.broker_id, id, asked, rules, decision.records));
      }
    }
  }
  return decision;
}

Decision<ElectLeadersResponse> decide(const Image& image, const ElectLeadersRequest& request,
                                      const ElectionRules& rules) {
  Decision<ElectLeadersResponse> decision;
  const ElectionType type{request.election_type};
  const bool is_valid = type == ElectionType::kPreferred || type == ElectionType::kUnclean;
  if (!is_valid) decision.response.error_code = Error::kInvalidRequest;
  const bool unclean = type == ElectionType::kUnclean;
  auto& results = decision.response.replica_election_results;
  const auto one = [&](const TopicPartition& id) {
    const Error error = is_valid ? elect(image, id, unclean, rules, decision.records) : Error::kInvalidRequest;
    results.back().partition_result.push_back({.partition_id = id.partition_id, .error_code = error});
  };
  if (request.topic_partitions) {
    for (const auto& [topic, partitions] : *request.topic_partitions) {
      results.push_back({.topic = topic});
      for (const PartitionId partition : partitions) one(image.id_of(topic, partition));
    }
    return decision;
  }
  if (!is_valid) return decision;
  for (const auto& [topic_id, topic] : image.topics) {
    results.push_back({.topic = topic.name});
    for (const auto& [partition_id, partition] : topic.partitions) {
      if (needs_election(partition, unclean)) one({topic_id, partition_id});
    }
  }
  return decision;
}

MetadataRecords balance_leaders(const Image& image, const ElectionRules& rules) {
  MetadataRecords records;
  for (const auto* imbalanced : {&image.displaced, &image.leaderless}) {
    for (const auto& [id, unit] : *imbalanced) {
      if (records.size() == kElectionsAtATime) break;
      elect(image, id, false, rules, records);
    }
  }
  return records;
}

MetadataRecords elect_unclean_leaders(const Image& image, const ElectionRules& rules) {
  MetadataRecords records;
  for (const auto& [id, unit] : image.leaderless) {
    if (records.size() == kElectionsAtATime) break;
    if (rules.heeds_unclean && rules_of(image, id.topic_id, rules).unclean) elect(image, id, true, rules, records);
  }
  return records;
}

}  // namespace kraft::metadata
