// The metadata are replayed from the committed log, which no broker can be ahead of.
#include "sim/observe/check/replication/replication_checker.hpp"

#include <algorithm>
#include <utility>

#include "sim/model/data/config.hpp"
#include "sim/model/spec/keys/keys.hpp"

namespace kraftsim::check {

std::vector<InvariantInfo> replication_invariants() {
  return {PartitionHistory::kInSync, PartitionHistory::kAgree, PartitionHistory::kRetained,
          PartitionHistory::kRecovers};
}

kraft::Duration isr_recovery_allowance(const cluster::ClusterSpec& spec) {
  kraft::Duration longest{};
  if (!spec.kafka_replication) return longest;
  for (const cluster::NodeSpec& broker : spec.brokers) {
    const data::ReplicaConfig config = data::replica_config(broker.config);
    longest = std::max(longest, config.request_timeout + config.socket_timeout + 4 * config.fetch_backoff +
                                    4 * config.fetch_wait_max + keys::kControllerSocketTimeout.duration(broker.config));
  }
  return longest;
}

std::optional<Finding> ReplicationChecker::after_event(std::span<const kraft_host::ReplicaUpdate> updates,
                                                       const CommittedHistory& committed) {
  std::set<Id> changed;
  for (const auto& batch : committed.between(std::exchange(replayed_, committed.end()), committed.end())) {
    const auto* const records = get_if<kraft::records::MetadataRecords>(&batch->records);
    if (records == nullptr) continue;
    for (const kraft::records::MetadataRecord& record : *records) replay(record, changed);
  }
  for (const kraft_host::ReplicaUpdate& update : updates) {
    if (auto violation = apply(update, changed)) return violation;
  }
  for (const Id& id : changed) {
    const auto partition = partitions_.find(id);
    if (partition == partitions_.end()) continue;
    if (auto violation = partition->second.check_in_sync(brokers_)) return violation;
  }
  return std::nullopt;
}

void ReplicationChecker::replay(const kraft::records::MetadataRecord& record, std::set<Id>& changed) {
  namespace records = kraft::records;
  if (const auto* const topic = get_if<records::TopicRecord>(&record)) {
    topics_[topic->name] = topic->topic_id;
  } else if (const auto* const created = get_if<records::PartitionRecord>(&record)) {
    partitions_[{.topic_id = created->topic_id, .partition_id = created->partition_id}].replay(*created);
  } else if (const auto* const change = get_if<records::PartitionChangeRecord>(&record)) {
    const Id id{.topic_id = change->topic_id, .partition_id = change->partition_id};
    partitions_[id].replay(*change);
    changed.insert(id);
  } else if (const auto* const removed = get_if<records::RemoveTopicRecord>(&record)) {
    std::erase_if(partitions_, [&](const auto& entry) { return entry.first.topic_id == removed->topic_id; });
  } else if (const auto* const cleared = get_if<records::ClearElrRecord>(&record)) {
    for (auto& [id, partition] : partitions_) {
      if (cleared->topic_name.empty() || topics_[cleared->topic_name] == id.topic_id) partition.clear_elr();
    }
  } else if (const auto* const feature = get_if<records::FeatureLevelRecord>(&record)) {
    if (feature->name == keys::kEligibleLeaderReplicasVersion.name) brokers_.has_elr = feature->feature_level > 0;
  }
}

std::optional<Finding> ReplicationChecker::apply(const kraft_host::ReplicaUpdate& update, std::set<Id>& changed) {
  using UpdateKind = kraft_host::ReplicaUpdate::Kind;
  switch (update.kind) {
    case UpdateKind::kOpened:
      brokers_.open.insert(update.broker);
      brokers_.unreported_loss.erase(update.broker);
      break;
    case UpdateKind::kStopped: brokers_.open.erase(update.broker); break;
    case UpdateKind::kLostWrites:
    case UpdateKind::kWiped: brokers_.unreported_loss.insert(update.broker); break;
    default: changed.insert(update.id); return apply_to_replica(update);
  }
  for (auto& [id, partition] : partitions_) {
    changed.insert(id);
    if (auto violation = partition.apply(update, brokers_)) return violation;
  }
  return std::nullopt;
}

std::optional<Finding> ReplicationChecker::apply_to_replica(const kraft_host::ReplicaUpdate& update) {
  const kraft::TopicId first_topic =
      start_offsets_.try_emplace({update.broker, update.name, update.position.start}, update.id.topic_id).first->second;
  const auto partition = partitions_.find(update.id);
  if (partition == partitions_.end()) return std::nullopt;
  std::optional<Finding> finding = partition->second.apply(update, brokers_);
  // The checkpoint of the log start offsets identifies a partition by its name.
  const bool has_former_start = update.kind == kraft_host::ReplicaUpdate::Kind::kLoaded &&
                                update.position.start > kraft::Offset(0) && first_topic != update.id.topic_id;
  if (finding && finding->info == &PartitionHistory::kRetained && has_former_start) {
    finding->signature = KnownBugId::kRecreatedTopicKeepsStartOffset;
  }
  return finding;
}

bool ReplicationChecker::has_returned_records() const {
  return std::ranges::any_of(partitions_, [](const auto& entry) { return entry.second.has_returned_records(); });
}

std::optional<Finding> ReplicationChecker::pending_recovery(const std::vector<kraft::NodeId>& healed) {
  if (!unrecovered_) {
    unrecovered_.emplace();
    for (const auto& [id, partition] : partitions_) unrecovered_->insert(id);
  }
  std::optional<Finding> first;
  std::erase_if(*unrecovered_, [&](const Id& id) {
    const auto partition = partitions_.find(id);
    const auto pending = partition == partitions_.end() ? std::nullopt : partition->second.pending_recovery(healed);
    if (pending && (!first || first->signature)) first = pending;  // a known bug must not hide another failure
    return !pending;
  });
  return first;
}

}  // namespace kraftsim::check
