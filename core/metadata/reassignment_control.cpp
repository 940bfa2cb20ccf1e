// What is wished for is worked out here; what becomes of it, and when it is done, is for `change_partition` to say.
#include "core/metadata/reassignment_control.hpp"

#include <algorithm>
#include <iterator>

namespace kraft::metadata {
namespace {

/// Those of `ids` that are not among `others`, in ascending order.
std::vector<NodeId> without(const auto& ids, const auto& others) {
  std::vector<NodeId> rest;
  std::ranges::copy_if(ids, std::back_inserter(rest), [&](NodeId id) { return !contains(others, id); });
  std::ranges::sort(rest);
  return rest;
}

/// Who is there now stays until the reassignment is done, after those that are wanted (changePartitionReassignment).
Error move_to(const Image& image, const Partition& partition, const std::vector<NodeId>& wanted, PartitionWish& wish) {
  if (!is_valid_assignment(image, wanted)) return Error::kInvalidReplicaAssignment;
  Reassignment moving = partition.reassignment ? *partition.reassignment : Reassignment{};
  const std::vector<NodeId> adding = without(wanted, partition.replicas);
  const std::vector<NodeId> removing = without(partition.replicas, wanted);
  if (!adding.empty()) moving.adding = adding;
  if (!removing.empty()) moving.removing = removing;
  wish.replicas.emplace(wanted.begin(), wanted.end());
  wish.replicas->insert(wish.replicas->end(), removing.begin(), removing.end());
  wish.reassignment = std::move(moving);
  return Error::kNone;
}

/// Whoever was being added goes again (PartitionReassignmentRevert).
Error move_back(const Partition& partition, PartitionWish& wish) {
  if (!partition.reassignment) return Error::kNoReassignmentInProgress;
  const auto original = [&](const Replicas& replicas) {
    Replicas rest;
    std::ranges::copy_if(replicas, std::back_inserter(rest),
                         [&](NodeId id) { return !contains(partition.reassignment->adding, id); });
    return rest;
  };
  const Replicas replicas = original(partition.replicas);
  const Replicas isr = original(partition.isr);
  wish.replicas = replicas;
  wish.isr = isr;
  wish.reassignment = Reassignment{};
  // Only those that were being added are in sync: without them records may be lost. (Kafka permits it where the topic
  // permits unclean elections.)
  return isr.empty() ? Error::kInvalidReplicaAssignment : Error::kNone;
}

/// So many replicas it has, or will have once it has moved.
std::size_t replication_factor(const Partition& partition) {
  return partition.replicas.size() - (partition.reassignment ? partition.reassignment->removing.size() : 0);
}

Error move(const Image& image, const TopicPartition& id, const records::Rare<records::Array<NodeId>>& wanted,
           bool may_resize, const ElectionRules& rules, records::MetadataRecords& records) {
  const Partition* const partition = image.partition(id);
  if (partition == nullptr) return Error::kUnknownTopicOrPartition;
  PartitionWish wish;
  Error error = Error::kNone;
  if (!wanted) {
    error = move_back(*partition, wish);
  } else {
    error = move_to(image, *partition, {wanted->begin(), wanted->end()}, wish);
    const bool resizes = wanted->size() != replication_factor(*partition);
    if (error == Error::kNone && resizes && !may_resize) error = Error::kInvalidReplicationFactor;  // KIP-860
  }
  if (error != Error::kNone) return error;
  ElectionRules applied = rules;
  if (wanted) applied.heeds_unclean = false;  // only a cancellation can cause an unclean election
  if (auto record = change_partition(image, id, *partition, wish, applied)) records.push_back(std::move(*record));
  return Error::kNone;
}

}  // namespace

bool is_valid_assignment(const Image& image, const std::vector<NodeId>& replicas) {
  for (auto it = replicas.begin(); it != replicas.end(); ++it) {
    if (!image.brokers.contains(*it) || std::find(replicas.begin(), it, *it) != it) return false;
  }
  return !replicas.empty();
}

Decision<AlterPartitionReassignmentsResponse> decide(const Image& image,
                                                     const AlterPartitionReassignmentsRequest& request,
                                                     const ElectionRules& rules) {
  Decision<AlterPartitionReassignmentsResponse> decision;
  decision.response.allow_replication_factor_change = request.allow_replication_factor_change;
  for (const auto& topic : request.topics) {
    auto& told = decision.response.responses.emplace_back();
    told.name = topic.name;
    for (const auto& [partition, replicas] : topic.partitions) {
      const Error error = move(image, image.id_of(topic.name, partition), replicas,
                               request.allow_replication_factor_change, rules, decision.records);
      told.partitions.push_back({.partition_index = partition, .error_code = error});
    }
  }
  return decision;
}

}  // namespace kraft::metadata
