// Path: a znode of Kafka's layout (KafkaZkClient's ZkData), as a kind and its numbers.
//
// The children of a listed parent are all of one kind, and differ in their first number.
#pragma once

#include <compare>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>

#include "sim/model/zookeeper/ids.hpp"

namespace kraftsim::zookeeper {

struct Path {
  enum class Kind : std::uint8_t {
    kFeature,             // /feature
    kController,          // /controller, ephemeral
    kControllerEpoch,     // /controller_epoch
    kBrokerIds,           // /brokers/ids
    kBroker,              // /brokers/ids/<id>, ephemeral
    kTopics,              // /brokers/topics
    kTopic,               // /brokers/topics/<t>
    kPartitions,          // /brokers/topics/<t>/partitions
    kPartition,           // /brokers/topics/<t>/partitions/<p>
    kPartitionState,      // /brokers/topics/<t>/partitions/<p>/state
    kTopicConfig,         // /config/topics/<t>
    kDeleteTopics,        // /admin/delete_topics
    kDeleteTopic,         // /admin/delete_topics/<t>
    kReassignPartitions,  // /admin/reassign_partitions
    kPreferredElection,   // /admin/preferred_replica_election
    kIsrChanges,          // /isr_change_notification
    kLogDirEvents,        // /log_dir_event_notification
    kOffset,              // /consumers/<client>/offsets: an old consumer's own
    kMigration,           // /migration
    kSettings,            // /config, /kafka-acl and /latest_producer_id_block, but for /config/topics
    kSetting,             // a znode there
    // What the administration workload writes in ZooKeeper mode:
    kBrokerDefaults,  // /config/brokers/<default>
    kAcl,             // /kafka-acl/Topic/*
    kChanges,         // /config/changes
    kChange,          // a notification there, or in /kafka-acl-changes
  };
  static constexpr std::size_t kKinds = static_cast<std::size_t>(Kind::kChange) + 1;

  Kind kind{};
  std::int32_t first = 0;   // broker id, or the number of a topic or a setting
  std::int32_t second = 0;  // partition

  friend constexpr auto operator<=>(const Path&, const Path&) = default;
};

[[nodiscard]] constexpr Path path(Path::Kind kind) { return {.kind = kind}; }
[[nodiscard]] constexpr Path broker_path(NodeId broker) { return {Path::Kind::kBroker, broker.value()}; }
[[nodiscard]] constexpr Path topic_path(TopicNumber topic) { return {Path::Kind::kTopic, topic.value()}; }
[[nodiscard]] constexpr Path topic_path(Path::Kind kind, TopicNumber topic) { return {kind, topic.value()}; }
[[nodiscard]] constexpr Path state_path(PartitionKey key) {
  return {Path::Kind::kPartitionState, key.topic.value(), key.partition};
}
[[nodiscard]] constexpr Path partition_path(PartitionKey key) {
  return {Path::Kind::kPartition, key.topic.value(), key.partition};
}

/// The parent, if it is a znode that anyone lists or watches for children.
[[nodiscard]] constexpr std::optional<Path> listed_parent(const Path& child) {
  using Kind = Path::Kind;
  if (child.kind == Kind::kBroker) return path(Kind::kBrokerIds);
  if (child.kind == Kind::kTopic) return path(Kind::kTopics);
  if (child.kind == Kind::kDeleteTopic) return path(Kind::kDeleteTopics);
  if (child.kind == Kind::kSetting) return path(Kind::kSettings);
  return std::nullopt;
}
/// What the children of a listed parent are.
[[nodiscard]] std::optional<Path::Kind> child_kind(Path::Kind parent);

enum class WatchKind : std::uint8_t { kNode, kChildren };
struct Watch {
  WatchKind kind{};
  Path path{};
  friend constexpr auto operator<=>(const Watch&, const Watch&) = default;
};

/// "/brokers/topics/17/partitions/3/state".
[[nodiscard]] std::string line(const Path& path);

}  // namespace kraftsim::zookeeper
