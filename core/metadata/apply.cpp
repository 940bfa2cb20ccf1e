// One function per record type (Kafka's *Delta.replay methods), each keeping the image's indexes in step with what the
// record says. It must not decide anything: a record that does not fit is an error of whoever wrote it.
#include "core/metadata/apply.hpp"

#include <algorithm>

#include "core/base/check.hpp"
#include "core/base/overloaded.hpp"
#include "core/base/rng.hpp"
#include "core/base/variant.hpp"

namespace kraft::metadata {
namespace {

using namespace kraft::records;

/// Adds the partition to the indexes (`by` is 1), or takes it out of them (-1).
void index(Image& image, const TopicPartition& id, const Partition& partition, std::int64_t by) {
  const auto keep_in = [&](CowSet<TopicPartition>& set) {
    if (by > 0) {
      set.upsert(id);
    } else {
      set.erase(id);
    }
  };
  if (partition.leader == kNoLeader) return keep_in(image.leaderless);
  std::int64_t* const led = image.leaders.find_mutable(partition.leader);
  if (led == nullptr) {
    image.leaders.upsert(partition.leader) = by;
  } else if ((*led += by) == 0) {
    image.leaders.erase(partition.leader);
  }
  if (partition.leader != partition.replicas.front()) keep_in(image.displaced);
}

Broker& registered(Image& image, NodeId id, BrokerEpoch epoch) {
  Broker* const broker = image.brokers.find_mutable(id);
  ENSURE(broker != nullptr, "a record about a broker that is not registered");
  ENSURE_EQ(broker->epoch, epoch, "a record about another incarnation");
  return *broker;
}

void apply_one(Image& image, const RegisterBrokerRecord& record) {
  image.brokers.upsert(record.broker_id) = Broker{.incarnation_id = record.incarnation_id,
                                                  .epoch = record.broker_epoch,
                                                  .rack = record.rack,
                                                  .fenced = record.fenced,
                                                  .in_controlled_shutdown = record.in_controlled_shutdown,
                                                  .is_migrating = record.is_migrating_zk_broker,
                                                  .registered_at = image.end_offset,
                                                  .log_dirs = {record.log_dirs.begin(), record.log_dirs.end()},
                                                  .supported = levels_in(record.features)};
}

void apply_one(Image& image, const UnregisterBrokerRecord& record) {
  registered(image, record.broker_id, record.broker_epoch);
  image.brokers.erase(record.broker_id);
}

void apply_one(Image& image, const RegisterControllerRecord& record) {
  image.controllers.upsert(record.controller_id) = {.incarnation_id = record.incarnation_id,
                                                    .can_migrate = record.zk_migration_ready,
                                                    .supported = levels_in(record.features)};
}

void apply_one(Image& image, const UnregisterControllerRecord& record) {
  if (image.controllers.contains(record.controller_id)) image.controllers.erase(record.controller_id);
}

void apply_one(Image& image, const ZkMigrationStateRecord& record) {
  image.migration = MigrationPhase{record.zk_migration_state};
}

void apply_one(Image& image, const TopicRecord& record) {
  const std::size_t topics = image.topics.size();
  image.topics.upsert(record.topic_id).name = record.name;
  ENSURE(image.topics.size() > topics, "a topic created twice");
  const std::size_t names = image.topics_by_name.size();
  image.topics_by_name.upsert(record.name) = record.topic_id;
  ENSURE(image.topics_by_name.size() > names, "a topic name used twice");
}

/// LastKnownElr has one member or none.
void set_last_known_elr(Partition& partition, const Rare<Array<NodeId>>& last_known_elr) {
  const bool is_empty = !last_known_elr || last_known_elr->empty();
  partition.last_known_leader = is_empty ? kNoLeader : last_known_elr->front();
  partition.last_known_elr_is_no_leader = !is_empty && partition.last_known_leader == kNoLeader;
}

std::vector<NodeId> all(const Rare<Array<NodeId>>& ids) {
  return ids ? std::vector(ids->begin(), ids->end()) : std::vector<NodeId>();
}

/// Cheaper than `assign` for a few ids.
void assign_ids(Replicas& replicas, const Array<NodeId>& ids) {
  replicas.clear();
  for (const NodeId id : ids) replicas.push_back(id);
}

Array<NodeId> list(const Rare<Array<NodeId>>& ids) { return ids ? *ids : Array<NodeId>(); }

Rare<Reassignment> unless_done(Reassignment&& moving) {
  if (moving.adding.empty() && moving.removing.empty()) return {};
  return std::move(moving);
}

void apply_one(Image& image, const PartitionRecord& record) {
  Topic* const topic = image.topics.find_mutable(record.topic_id);
  ENSURE(topic != nullptr, "a partition of an unknown topic");
  const TopicPartition id{record.topic_id, record.partition_id};
  Partition& partition = topic->partitions.upsert(record.partition_id);
  if (!partition.replicas.empty()) index(image, id, partition, -1);  // it was known: the record replaces it
  assign_ids(partition.replicas, record.replicas);
  assign_ids(partition.isr, record.isr);
  partition.leader = record.leader;
  partition.leader_epoch = record.leader_epoch;
  partition.partition_epoch = record.partition_epoch;
  set_last_known_elr(partition, record.last_known_elr);
  partition.eligible_leader_replicas = list(record.eligible_leader_replicas);
  partition.directories = unless_unknown(record.directories);
  partition.reassignment = unless_done({{record.adding_replicas.begin(), record.adding_replicas.end()},
                                        {record.removing_replicas.begin(), record.removing_replicas.end()}});
  partition.is_recovering = record.leader_recovery_state == kRecovering;
  index(image, id, partition, 1);
}

void apply_one(Image& image, const PartitionChangeRecord& record) {
  Topic* const topic = image.topics.find_mutable(record.topic_id);
  ENSURE(topic != nullptr, "a change of an unknown topic");
  Partition* const partition = topic->partitions.find_mutable(record.partition_id);
  ENSURE(partition != nullptr, "a change of an unknown partition");
  const TopicPartition id{record.topic_id, record.partition_id};
  const bool indexed = record.replicas || record.leader != kNoLeaderChange;
  if (indexed) index(image, id, *partition, -1);
  change(*partition, record);
  if (indexed) index(image, id, *partition, 1);
}

void apply_one(Image& image, const RemoveTopicRecord& record) {
  const Topic* const topic = image.topics.find(record.topic_id);
  ENSURE(topic != nullptr, "an unknown topic removed");
  for (const auto& [partition_id, partition] : topic->partitions) {
    index(image, {record.topic_id, partition_id}, partition, -1);
  }
  forget_topic(image.settings, topic->name);
  image.topics_by_name.erase(topic->name);
  image.topics.erase(record.topic_id);
}

/// Of one topic, or of all.
void apply_one(Image& image, const ClearElrRecord& record) {
  std::vector<TopicPartition> eligible;
  const auto collect = [&](TopicId topic_id, const Topic& topic) {
    for (const auto& [partition_id, partition] : topic.partitions) {
      const bool any = !partition.eligible_leader_replicas.empty() || partition.has_last_known_elr();
      if (any) eligible.push_back({topic_id, partition_id});
    }
  };
  if (record.topic_name.empty()) {
    for (const auto& [topic_id, topic] : image.topics) collect(topic_id, topic);
  } else if (const TopicId* const id = image.topics_by_name.find(record.topic_name)) {
    collect(*id, *image.topics.find(*id));
  }
  for (const TopicPartition& id : eligible) {
    Partition& partition = *image.topics.find_mutable(id.topic_id)->partitions.find_mutable(id.partition_id);
    partition.eligible_leader_replicas.clear();
    set_last_known_elr(partition, {});
    partition.partition_epoch += 1;
  }
}

void apply_one(Image& image, const BrokerRegistrationChangeRecord& record) {
  Broker& broker = registered(image, record.broker_id, record.broker_epoch);
  if (record.fenced != 0) broker.fenced = record.fenced == kFence;
  if (record.in_controlled_shutdown == kEnterControlledShutdown) broker.in_controlled_shutdown = true;
  if (!record.log_dirs.empty()) broker.log_dirs.assign(record.log_dirs.begin(), record.log_dirs.end());
}

// Of clusters that began with Kafka 3.2 or before.
void apply_one(Image& image, const FenceBrokerRecord& record) {
  registered(image, record.id, record.epoch).fenced = true;
}
void apply_one(Image& image, const UnfenceBrokerRecord& record) {
  registered(image, record.id, record.epoch).fenced = false;
}

void apply_one(Image& image, const FeatureLevelRecord& record) {
  if (record.feature_level == 0) {
    if (image.features.contains(record.name)) image.features.erase(record.name);
  } else {
    image.features.upsert(record.name) = record.feature_level;
  }
}

void apply_one(Image& image, const BeginTransactionRecord&) { image.before_transaction = Ref<Image>(new Image(image)); }
void apply_one(Image& image, const EndTransactionRecord&) { image.before_transaction.reset(); }
void apply_one(Image& image, const AbortTransactionRecord&) {
  ENSURE(image.before_transaction != nullptr, "nothing to abort");
  Image before = *image.before_transaction;
  before.end_offset = image.end_offset;
  before.epoch = image.epoch;
  before.history = image.history;
  image = std::move(before);
}

std::uint64_t extend(std::uint64_t history, std::initializer_list<std::int64_t> parts) {
  for (const std::int64_t part : parts) {
    std::uint64_t state = history ^ static_cast<std::uint64_t>(part);
    history = splitmix64(state);
  }
  return history;
}

/// Makes `image` the only reference to its contents, by copying them if necessary, and returns them for modification.
Image& unshare(Ref<Image>& image) {
  if (image->use_count() != 1) image = share<Image>(*image);
  return const_cast<Image&>(*image);
}

}  // namespace

// Epoch, offset and time of its append name a batch; the rest makes sure.
std::uint64_t extend(std::uint64_t history, const RecordBatch& batch) {
  return extend(history, {std::int64_t{batch.epoch.value()}, batch.base_offset.value(), nanos(batch.append_time),
                          batch.count, batch.size_bytes});
}

void change(Partition& partition, const PartitionChangeRecord& record) {
  if (record.replicas) assign_ids(partition.replicas, *record.replicas);
  if (record.directories) partition.directories = unless_unknown(*record.directories);
  if (record.adding_replicas || record.removing_replicas) {
    Reassignment moving = partition.reassignment ? *partition.reassignment : Reassignment{};
    if (record.adding_replicas) moving.adding = all(record.adding_replicas);
    if (record.removing_replicas) moving.removing = all(record.removing_replicas);
    partition.reassignment = unless_done(std::move(moving));
  }
  if (record.isr) assign_ids(partition.isr, *record.isr);
  if (record.eligible_leader_replicas) partition.eligible_leader_replicas = list(record.eligible_leader_replicas);
  if (record.last_known_elr) set_last_known_elr(partition, record.last_known_elr);
  if (record.leader_recovery_state != kSameRecovery) {
    partition.is_recovering = record.leader_recovery_state == kRecovering;
  }
  if (record.leader != kNoLeaderChange) {
    partition.leader = record.leader;
    partition.leader_epoch += 1;  // even when it is the leader that was
  }
  partition.partition_epoch += 1;
}

void apply(Image& image, const MetadataRecord& record) {
  visit(
      [&](const auto& one) {
        if constexpr (requires { apply_one(image, one); }) {
          apply_one(image, one);
        } else {
          apply(image.settings, record);  // or it is there for its offset, or changes nothing that is kept here
        }
      },
      record);
  image.end_offset += 1;
}

Ref<Image> apply(Ref<Image> image, std::span<const MetadataRecord> records, Epoch epoch) {
  ENSURE_LE(image->epoch, epoch);
  Image& next = unshare(image);
  next.epoch = epoch;
  for (const MetadataRecord& record : records) apply(next, record);
  return image;
}

Ref<Image> apply(Ref<Image> image, const RecordBatch& batch) {
  ENSURE_EQ(image->end_offset, batch.base_offset);
  ENSURE_LE(image->epoch, batch.epoch);
  Image& next = unshare(image);
  next.epoch = batch.epoch;
  next.history = extend(next.history, batch);
  visit(overloaded{[&](const MetadataRecords& records) {
                          for (const MetadataRecord& record : records) apply(next, record);
                        },
                        [&](const ControlRecords&) { next.end_offset = batch.end_offset(); }},
             batch.records);
  return image;
}

Ref<Image> with_history(Ref<Image> image, std::uint64_t history) {
  unshare(image).history = history;
  return image;
}

Ref<Image> skip_to(const Ref<Image>& image, Offset end) {
  const boost::intrusive_ptr<Image> next(new Image(*image));
  next->end_offset = end;
  return next;
}

Ref<Image> load(const Snapshot& snapshot) {
  const boost::intrusive_ptr<Image> image(new Image);
  snapshot.read_metadata([&](const MetadataRecords& records) {
    for (const MetadataRecord& record : records) {
      image->end_offset = snapshot.header.end_offset - 1;  // every record counts as the last that it contains
      apply(*image, record);
    }
  });
  image->end_offset = snapshot.header.end_offset;
  image->epoch = snapshot.header.epoch;
  // An image that was loaded has a history of its own: nobody replayed its way to it.
  image->history = extend(0, {image->end_offset.value(), std::int64_t{image->epoch.value()}, snapshot.size_bytes});
  return image;
}

}  // namespace kraft::metadata
