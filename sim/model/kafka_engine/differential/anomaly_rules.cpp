// The known differences in which Kafka's controller fails or leaves a state that the native controller avoids.
// A rule checks both the cause of the difference and the form that it takes.
#include <algorithm>
#include <set>
#include <string>

#include "sim/model/kafka_engine/detail/differential/outcome_edits.hpp"
#include "sim/model/spec/keys/keys.hpp"

namespace kraft::differential {
namespace {

/// Kafka's controller has thrown an exception and resigned, so nothing else can be compared.
bool excuse_failure(Comparison& c) {
  c.kafka = c.native;
  c.diverges = true;
  return true;
}

bool colliding_names(Comparison& c) {
  auto* native = c.native.as<CreateTopicsResponse>();
  if (native == nullptr) return false;
  const auto metric_name = [](std::string name) {
    std::ranges::replace(name, '.', '_');
    return name;
  };
  for (auto result = native->topics.begin(); result != native->topics.end(); ++result) {
    const std::string name = result->name;
    const bool collides = std::any_of(native->topics.begin(), result, [&](const auto& earlier) {
      return earlier.name != name && metric_name(earlier.name) == metric_name(name);
    });
    if (!collides || result->error_code != Error::kInvalidTopicException) continue;
    for (auto& theirs : c.kafka.as<CreateTopicsResponse>()->topics) {
      if (theirs.name == name) theirs = *result;
    }
    erase_topic(c, name);
    return true;
  }
  return false;
}

bool removed_replica_in_elr(Comparison& c) {
  bool found = erase_changes(c, [&](const TopicPartition& id) {
    const Partition* partition = c.before.partition(id);
    return partition != nullptr && !std::ranges::all_of(partition->eligible_leader_replicas, [&](NodeId member) {
             return contains(partition->replicas, member);
           });
  });
  if (found) c.kafka.response = c.native.response;  // it reports whether the partition has changed
  for (PartitionChangeRecord* change : records_of<PartitionChangeRecord>(c.kafka)) {
    if (!change->replicas) continue;
    const Array<NodeId>& before = c.before.partition(id_of(*change))->eligible_leader_replicas;
    const Array<NodeId> theirs = change->eligible_leader_replicas ? *change->eligible_leader_replicas : before;
    std::set<NodeId> kept;
    for (const NodeId id : theirs) {
      if (contains(*change->replicas, id)) kept.insert(id);
    }
    if (kept.size() == theirs.size()) continue;
    found = true;
    change->eligible_leader_replicas = {};
    if (kept != std::set(before.begin(), before.end()))
      change->eligible_leader_replicas.emplace(kept.begin(), kept.end());
  }
  return found;
}

bool unclean_cancellation(Comparison& c) {
  auto* native = c.native.as<AlterPartitionReassignmentsResponse>();
  if (native == nullptr) return false;
  const auto& request = *c.step.as<AlterPartitionReassignmentsRequest>();
  const auto& kafka = *c.kafka.as<AlterPartitionReassignmentsResponse>();
  bool found = false;
  for (ArraySize i = 0; i < native->responses.size() && i < kafka.responses.size(); ++i) {
    // Both responses are sorted, and the request is not.
    auto& result = native->responses[i];
    const auto topic = std::ranges::find_if(request.topics, [&](const auto& each) {
      return each.name == result.name &&
             each.partitions.front().partition_index == result.partitions.front().partition_index;
    });
    if (topic == request.topics.end()) continue;
    const auto& asked = topic->partitions.front();
    Error& error = result.partitions.front().error_code;
    const bool accepted = kafka.responses[i].partitions.front().error_code == Error::kNone;
    if (asked.replicas || error != Error::kInvalidReplicaAssignment || !accepted) continue;
    const TopicPartition id = c.before.id_of(topic->name, asked.partition_index);
    const Partition& partition = *c.before.partition(id);
    if (!metadata::rules_of(c.before, id.topic_id, c.elections).unclean) continue;
    if (!std::ranges::all_of(partition.isr, [&](NodeId n) { return contains(partition.reassignment->adding, n); }))
      continue;
    error = Error::kNone;
    found = erase_changes(c, [&](const TopicPartition& changed) { return changed == id; });
  }
  return found;
}

bool directory_failure_with_state_change(Comparison& c) {
  const auto* request = c.step.as<BrokerHeartbeatRequest>();
  const std::size_t changes = records_of<BrokerRegistrationChangeRecord>(c.native).size();
  if (request == nullptr || changes == 0) return false;
  // A controlled shutdown that starts again has no record of its own.
  const bool resumes = request->want_shut_down && c.before.brokers.find(request->broker_id)->in_controlled_shutdown;
  if (changes < 2 && !resumes) return false;
  return erase_changes(c, [&](const TopicPartition& id) {
    return contains(request->offline_log_dirs, c.before.partition(id)->directory_of(request->broker_id));
  });
}

/// handleAssignReplicasToDirs accepts a leader by the directory that the replica had before the request.
bool election_in_offline_directory(Comparison& c) {
  const auto* request = c.step.as<AssignReplicasToDirsRequest>();
  if (request == nullptr) return false;
  const NodeId broker = request->broker_id;
  std::set<TopicPartition> elected;
  for (const PartitionChangeRecord* change : records_of<PartitionChangeRecord>(c.kafka)) {
    if (change->leader != broker || !change->directories) continue;
    Partition assigned = *c.before.partition(id_of(*change));
    assigned.directories.emplace(change->directories->begin(), change->directories->end());
    if (!c.before.is_online(assigned, broker)) elected.insert(id_of(*change));
  }
  return erase_changes(c, [&](const TopicPartition& id) { return elected.contains(id); });
}

/// Before Kafka 4.3, handleAssignReplicasToDirs builds its change as if ELR were disabled.
bool directory_assignment_clears_elr(Comparison& c) {
  constexpr std::int32_t kFixedIn = 403;
  if (c.step.as<AssignReplicasToDirsRequest>() == nullptr || c.series >= kFixedIn) return false;
  return erase_changes(c, [&](const TopicPartition& id) {
    const Partition& partition = *c.before.partition(id);
    return !partition.eligible_leader_replicas.empty() || partition.last_known_leader != kNoLeader;
  });
}

/// Before Kafka 4.3.2, nothing limits the partitions that CreatePartitions adds, so other errors come first.
bool unlimited_new_partitions(Comparison& c) {
  constexpr std::int32_t kFixedInAll = 404;
  const auto* native = c.native.as<CreatePartitionsResponse>();
  if (native == nullptr || native->results.empty() || c.series >= kFixedInAll) return false;
  if (native->results.front().error_code != Error::kPolicyViolation) return false;
  c.diverges = !c.kafka.records.empty();
  c.native = c.kafka;
  return true;
}

/// Before Kafka 4.4, the total of a CreateTopics request is an int, which passes the limit if it overflows.
bool partition_count_overflow(Comparison& c) {
  constexpr std::int32_t kFixedIn = 404;
  const auto* native = c.native.as<CreateTopicsResponse>();
  if (native == nullptr || native->topics.empty() || c.series >= kFixedIn) return false;
  std::int64_t total = 0;
  for (const auto& topic : c.step.as<CreateTopicsRequest>()->topics) {
    const std::int64_t counted = topic.num_partitions == -1 ? 1 : std::max(topic.num_partitions, 0);
    total += topic.assignments.empty() ? counted : static_cast<std::int64_t>(topic.assignments.size());
  }
  if (total <= INT32_MAX || native->topics.front().error_code != Error::kPolicyViolation) return false;
  c.diverges = !c.kafka.records.empty();
  c.native = c.kafka;
  return true;
}

/// Kafka's index of ELR members (BrokersToElrs) is not updated by a ClearElrRecord. When the broker registers or is
/// unregistered, Kafka evaluates those partitions too, and throws if their topic has been deleted.
bool stale_elr_index(Comparison& c) {
  const auto* registration = c.step.as<BrokerRegistrationRequest>();
  const auto* removal = c.step.as<UnregisterBrokerRequest>();
  if (registration == nullptr && removal == nullptr) return false;
  const NodeId broker = registration != nullptr ? registration->broker_id : removal->broker_id;
  if (node::error_of(*c.kafka.response) != Error::kUnknownServerError) {
    return erase_changes(c, [&](const TopicPartition& id) { return c.stale.elr_members.contains({broker, id}); });
  }
  return c.stale.lists_deleted_topic(broker, c.before) && excuse_failure(c);
}

/// Kafka keeps a deleted partition in its index of log directories if the ISR was empty, and throws when one fails.
bool stale_directory_index(Comparison& c) {
  const auto* request = c.step.as<BrokerHeartbeatRequest>();
  return request != nullptr && node::error_of(*c.kafka.response) == Error::kUnknownServerError &&
         c.stale.lists_failed_directory(*request) && excuse_failure(c);
}

/// Validation trims min.insync.replicas, but getTopicEffectiveMinIsr does not, and throws. Reassignments catch that.
bool untrimmed_min_isr(Comparison& c) {
  bool fails =
      !c.kafka.log.empty() || (c.kafka.response && node::error_of(*c.kafka.response) == Error::kUnknownServerError);
  if (const auto* response = c.kafka.as<AlterPartitionReassignmentsResponse>()) {
    fails = std::ranges::any_of(response->responses, [](const auto& topic) {
      return topic.partitions.front().error_code == Error::kUnknownServerError;
    });
  }
  return has_padded_min_isr(c.before) && fails && excuse_failure(c);
}

/// Kafka records "no leader" as the last known leader when it raises the leader epoch of an offline partition.
bool no_last_known_leader(Comparison& c) {
  bool found = erase_changes(c, [&](const TopicPartition& id) { return c.stale.no_last_known_leader.contains(id); });
  for (PartitionChangeRecord* change : records_of<PartitionChangeRecord>(c.kafka)) {
    if (change->last_known_elr != Rare(Array<NodeId>{kNoLeader})) continue;
    change->last_known_elr = {};
    found = c.diverges = true;
  }
  return found;
}

/// Kafka's placement consults the heartbeat state, which forgets a controlled shutdown on a failover, an amended
/// registration or fencing.
bool placement_during_shutdown(Comparison& c) {
  const bool shuts_down = std::ranges::any_of(
      c.before.brokers, [](const auto& entry) { return entry.value.in_controlled_shutdown && !entry.value.fenced; });
  if (!shuts_down) return false;
  bool found = false;
  const auto adopt = [&](const auto& ours, auto& theirs) {
    for (auto& result : theirs) {
      const auto own = std::ranges::find_if(ours, [&](const auto& each) { return each.name == result.name; });
      if (own == ours.end() || !is_placed_automatically(c.step, result.name)) continue;
      TopicId id = c.before.id_of(result.name, {}).topic_id;
      if constexpr (requires { result.topic_id; }) id = result.topic_id;
      const auto of_topic = [&](const auto& record) { return record.topic_id == id; };
      const bool uses_broker = std::ranges::any_of(records_of<PartitionRecord>(c.kafka), [&](const auto* record) {
        return of_topic(*record) && std::ranges::any_of(record->replicas, [&](NodeId replica) {
                 const metadata::Broker* broker = c.before.brokers.find(replica);
                 return broker != nullptr && broker->in_controlled_shutdown && !broker->fenced;
               });
      });
      const bool lacks_brokers =
          own->error_code == Error::kInvalidReplicationFactor && result.error_code == Error::kNone;
      const bool lacks_leader =
          own->error_code == Error::kNone && result.error_code == Error::kInvalidReplicationFactor;
      if (!uses_broker && !lacks_brokers && !lacks_leader) continue;
      found = true;
      erase_topic(c, result.name);
      result = *own;
    }
  };
  if (auto* ours = c.native.as<CreateTopicsResponse>()) adopt(ours->topics, c.kafka.as<CreateTopicsResponse>()->topics);
  if (auto* ours = c.native.as<CreatePartitionsResponse>()) {
    adopt(ours->results, c.kafka.as<CreatePartitionsResponse>()->results);
  }
  return found;
}

}  // namespace

std::vector<KnownDifference> anomalies() {
  return {
      {"colliding-names", colliding_names},
      {"unclean-cancellation", unclean_cancellation},
      {"removed-replica-in-elr", removed_replica_in_elr},
      {"directory-failure-with-state-change", directory_failure_with_state_change},
      {"directory-assignment-clears-elr", directory_assignment_clears_elr},
      {"election-in-offline-directory", election_in_offline_directory},
      {"stale-elr-index", stale_elr_index},
      {"stale-directory-index", stale_directory_index},
      {"untrimmed-min-isr", untrimmed_min_isr},
      {"no-last-known-leader", no_last_known_leader},
      {"placement-during-shutdown", placement_during_shutdown},
      {"unlimited-new-partitions", unlimited_new_partitions},
      {"partition-count-overflow", partition_count_overflow},
  };
}

bool has_padded_min_isr(const Image& image) {
  return std::ranges::any_of(image.settings.configs, [](const auto& entry) {
    const std::string* value = entry.value.find(kraftsim::keys::kMinInsyncReplicas.name);
    return value != nullptr && value->starts_with(' ');
  });
}

bool StaleIndexes::lists_deleted_topic(NodeId broker, const Image& image) const {
  return std::ranges::any_of(elr_members, [&](const auto& cleared) {
    return cleared.first == broker && !image.topics.contains(cleared.second.topic_id);
  });
}

bool StaleIndexes::lists_failed_directory(const BrokerHeartbeatRequest& request) const {
  return std::ranges::any_of(request.offline_log_dirs, [&](const DirectoryId& id) { return directories.contains(id); });
}

void StaleIndexes::update(const Image& before, const MetadataRecords& records) {
  for (const MetadataRecord& record : records) {
    const auto* clearing = get_if<ClearElrRecord>(&record);
    const auto* removal = get_if<RemoveTopicRecord>(&record);
    if (const auto* change = get_if<PartitionChangeRecord>(&record); change != nullptr && change->last_known_elr) {
      if (*change->last_known_elr == Array<NodeId>{kNoLeader}) no_last_known_leader.insert(id_of(*change));
    }
    if (clearing == nullptr && removal == nullptr) continue;
    for (const auto& [topic_id, topic] : before.topics) {
      const bool clears = clearing != nullptr && (clearing->topic_name.empty() || clearing->topic_name == topic.name);
      const bool removes = removal != nullptr && removal->topic_id == topic_id;
      for (const auto& [id, partition] : topic.partitions) {
        for (const NodeId broker : partition.eligible_leader_replicas) {
          if (!clears) continue;
          elr_members.insert({broker, {topic_id, id}});
          // If the broker joins that ELR again and leaves it, BrokersToElrs.remove replaces both entries with a 0.
          elr_members.insert({broker, {topic_id, PartitionId(0)}});
        }
        for (const NodeId broker : partition.replicas) {
          if (removes && partition.isr.empty()) directories.insert(partition.directory_of(broker));
        }
      }
    }
  }
}

}  // namespace kraft::differential
