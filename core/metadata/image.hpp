// Image: the cluster's metadata as of one offset of the log (Kafka's MetadataImage). Immutable once held by a Ref; a
// value that `apply` is filling before that. Nothing but apply.cpp changes one.
//
// Everything is in copy-on-write maps, so the next image shares all that its batch did not touch, and a NoOp costs one
// small allocation. Besides brokers and topics it keeps what is asked for at every turn: how many partitions a broker
// leads, the partitions without a leader, and those led by another than their preferred leader. Kafka also indexes
// partitions by broker (BrokersToIsrs). Here they are looked for when a broker goes or comes: a tenth of a second with
// 2,000,000 partitions. To keep such an index took half of the time in which they are created, since each topic changes
// it for almost every broker.
//
// Order is the order of ids everywhere, since it decides the order of records.
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/ids.hpp"
#include "core/base/inline_vector.hpp"
#include "core/base/shared.hpp"
#include "core/metadata/cow_map.hpp"
#include "core/metadata/settings.hpp"
#include "core/metadata/supported_levels.hpp"
#include "core/records/record.hpp"

namespace kraft::metadata {

[[nodiscard]] bool contains(const auto& ids, const auto& id) { return std::ranges::find(ids, id) != ids.end(); }

// What stands for a replica's log directory where there is none to name (KIP-858; Kafka's DirectoryId).
inline constexpr DirectoryId kMigrating{0, 0};   // nobody has said where it lies
inline constexpr DirectoryId kUnassigned{0, 1};  // its broker has several, and has not said yet which it chose
inline constexpr DirectoryId kLost{0, 2};        // in one that has failed
[[nodiscard]] constexpr bool is_reserved(const DirectoryId& id) { return id.high == 0 && id.low < 100; }

struct Broker {
  Uuid incarnation_id;
  BrokerEpoch epoch;
  std::optional<std::string> rack;
  bool fenced = true;
  bool in_controlled_shutdown = false;
  bool is_migrating = false;  // it still runs with ZooKeeper (KIP-866)
  /// Of its last RegisterBrokerRecord: having applied that much is being caught up. In a loaded snapshot that place is
  /// forgotten, and the snapshot's end stands for it (Kafka's registerBrokerRecordOffsets).
  Offset registered_at{-1};
  std::vector<DirectoryId> log_dirs{};  // that work; empty: it has not named them, and what it has works
  std::optional<SupportedLevels> supported{};  // none: it has not stated them
  /// A replica there can be read and written, as far as the broker has said (DirectoryId.isOnline).
  [[nodiscard]] bool has_online(const DirectoryId& directory) const;
  /// Where a new replica on it lies (ClusterControlManager.defaultDir).
  [[nodiscard]] DirectoryId default_directory() const;
  /// May lead and may join an ISR.
  [[nodiscard]] bool active() const { return !fenced && !in_controlled_shutdown; }
  /// Of what is recorded.
  friend bool operator==(const Broker& a, const Broker& b) {
    return a.incarnation_id == b.incarnation_id && a.epoch == b.epoch && a.rack == b.rack && a.fenced == b.fenced &&
           a.in_controlled_shutdown == b.in_controlled_shutdown && a.is_migrating == b.is_migrating &&
           a.log_dirs == b.log_dirs && a.supported == b.supported;
  }
};

/// Replicas of one partition, in place for the usual replication factors.
using Replicas = InlineVector<NodeId, 4>;
[[nodiscard]] inline Replicas without(const Replicas& replicas, NodeId id) {
  Replicas rest = replicas;
  rest.erase(std::remove(rest.begin(), rest.end(), id), rest.end());
  return rest;
}

/// A partition on its way to other brokers (KIP-455). Until all that are to stay are in sync, the others stay, too.
struct Reassignment {
  std::vector<NodeId> adding{};
  std::vector<NodeId> removing{};
  friend bool operator==(const Reassignment&, const Reassignment&) = default;
};

/// The log directory of each replica, in the order of the replicas.
using Directories = records::Array<DirectoryId>;
/// None if nothing is known of any.
[[nodiscard]] records::Rare<Directories> unless_unknown(const Directories& directories);

struct Partition {
  Replicas replicas;  // the first is the preferred leader
  Replicas isr;
  NodeId leader = records::kNoLeader;
  LeaderEpoch leader_epoch;
  PartitionEpoch partition_epoch;
  NodeId last_known_leader = records::kNoLeader;  // Kafka's LastKnownElr, of a partition without a leader
  /// Not in sync any more, but they have all that was committed, since the ISR has been too small to commit from then
  /// on (KIP-966). Rarely any: no place is kept for them.
  records::Array<NodeId> eligible_leader_replicas{};
  records::Rare<Directories> directories{};    // none: all are kMigrating, as on brokers with one log directory each
  records::Rare<Reassignment> reassignment{};  // none: it stays where it is
  bool is_recovering = false;                  // its leader may lack what was committed (LeaderRecoveryState)
  bool last_known_elr_is_no_leader = false;    // Kafka can record [-1], which ClearElrRecord treats as a member
  [[nodiscard]] DirectoryId directory_of(NodeId replica) const;
  [[nodiscard]] bool is_under_replicated() const { return isr.size() < replicas.size(); }
  friend bool operator==(const Partition&, const Partition&) = default;
  [[nodiscard]] bool has_last_known_elr() const {
    return last_known_leader != records::kNoLeader || last_known_elr_is_no_leader;
  }
};

struct Topic {
  std::string name;
  CowMap<PartitionId, Partition> partitions;
  friend bool operator==(const Topic&, const Topic&) = default;
};

struct TopicPartition {
  TopicId topic_id;
  PartitionId partition_id;
  friend auto operator<=>(const TopicPartition&, const TopicPartition&) = default;
};
[[nodiscard]] std::string line(const TopicPartition& partition);

/// Orders names as if '.' were '_' and only then by themselves: names that collide as metric names (Kafka forbids such
/// pairs) are neighbours.
struct CollidingNamesAdjacent {
  bool operator()(std::string_view a, std::string_view b) const;
};

struct Controller {
  Uuid incarnation_id;
  bool can_migrate = false;  // it can take a cluster over from ZooKeeper
  std::optional<SupportedLevels> supported{};
  friend bool operator==(const Controller&, const Controller&) = default;
};

/// How far the move from ZooKeeper is, in the numbers of ZkMigrationStateRecord. Before it has begun nothing but
/// registrations is recorded.
enum class MigrationPhase : std::int8_t { kNone = 0, kUnderWay = 1, kBefore = 2, kDone = 3 };

struct Image : Shared<Image> {
  // ---- what is recorded ----
  CowMap<NodeId, Broker> brokers;
  CowMap<NodeId, Controller> controllers;  // that have registered
  CowMap<TopicId, Topic> topics;
  CowMap<std::string, std::int16_t> features;  // finalized levels; what is not there is off
  Settings settings;
  MigrationPhase migration = MigrationPhase::kNone;
  Offset end_offset{0};  // exclusive: the offset of the next record
  Epoch epoch;           // of the last record; with the offset, Kafka's MetadataProvenance
  /// Fingerprint of the batches applied so far: images with the same one came about in the same way, and are equal.
  std::uint64_t history = 0;
  /// While a transaction is open: what there was, and will be again if it is aborted (KIP-868).
  Ref<Image> before_transaction{};

  // ---- indexes, functions of the above ----
  CowMap<std::string, TopicId, CollidingNamesAdjacent> topics_by_name;
  CowMap<NodeId, std::int64_t> leaders;  // how many partitions a broker leads; without those that lead none
  CowSet<TopicPartition> leaderless;
  CowSet<TopicPartition> displaced;  // led by another than their preferred leader

  /// Offset of the last record applied; -1 before the first.
  [[nodiscard]] Offset last_offset() const { return end_offset - 1; }
  [[nodiscard]] bool is_active(NodeId broker) const {
    const Broker* const found = brokers.find(broker);
    return found != nullptr && found->active();
  }
  /// The replica's log directory works, as far as is known.
  [[nodiscard]] bool is_online(const Partition& partition, NodeId replica) const;
  /// It could be in the partition's ISR, if it has all records.
  [[nodiscard]] bool can_serve(const Partition& partition, NodeId replica) const {
    return is_active(replica) && is_online(partition, replica);
  }
  /// Where these replicas of a partition lie: new ones where their broker puts them, the others where they are. None if
  /// nothing is known of any.
  [[nodiscard]] records::Rare<Directories> directories(const Partition& partition,
                                                       std::span<const NodeId> replicas) const;
  [[nodiscard]] const Topic* topic(std::string_view name) const;
  [[nodiscard]] const Partition* partition(const TopicPartition& id) const;
  /// Of an unknown topic: one that no image has.
  [[nodiscard]] TopicPartition id_of(const std::string& topic, PartitionId partition) const;
  /// Partitions with a replica on `broker`, in order.
  [[nodiscard]] std::vector<TopicPartition> replicas_on(NodeId broker) const;
  [[nodiscard]] std::int64_t leaders_on(NodeId broker) const;
  /// A topic whose name equals `name` but for '.' and '_'; nullptr if none.
  [[nodiscard]] const std::string* colliding_name(std::string_view name) const;

  /// Equal contents; the history, which lies in how records were batched, does not count.
  friend bool operator==(const Image& a, const Image& b);
};

/// "end=120@3 brokers=5 topics=2 partitions=50".
[[nodiscard]] std::string line(const Image& image);
[[nodiscard]] std::string line(const Partition& partition);

}  // namespace kraft::metadata
