// What the invariants see of the topic logs of brokers that replicate with Kafka's code.
// The engine reads the batches from the segment files, so they do not depend on Kafka's own account of a write.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "core/base/ids.hpp"
#include "core/metadata/image.hpp"

namespace kraftsim::kraft_host {

/// Two batches that are equal have the same records, because every record's value is unique.
struct StoredBatch {
  kraft::Offset base{};
  kraft::Offset end{};
  kraft::LeaderEpoch epoch{};
  std::int32_t checksum = 0;
  friend bool operator==(const StoredBatch&, const StoredBatch&) = default;
};

/// The offsets and the role of a replica, according to its broker.
struct ReplicaPosition {
  kraft::NodeId leader{-1};
  kraft::LeaderEpoch epoch{-1};
  kraft::Offset start{0};
  kraft::Offset high_watermark{0};
  kraft::Offset end{0};
};

/// A change of one replica, or of all replicas of a broker. The latter has only `kind` and `broker`.
struct ReplicaUpdate {
  enum class Kind : std::uint8_t {
    // Of one replica, with the codes of the effect Replica.
    kLoaded,  // when the process starts
    kCreated,
    kChanged,
    kRemoved,
    // Of the broker.
    kOpened,  // its listeners
    kStopped,
    kLostWrites,
    kWiped,
  } kind{};
  kraft::NodeId broker{};
  kraft::metadata::TopicPartition id{};
  std::string name{};  // "orders-0"
  ReplicaPosition position{};
  kraft::Offset deletable{0};  // DeleteRecords or the retention settings permit a log start offset up to this one
  kraft::Offset kept{0};       // the earlier batches that end after it are gone
  std::vector<StoredBatch> appended{};
  /// The follower whose pending addition to the ISR this leader has forgotten, which is a known bug, or -1.
  kraft::NodeId forgotten{-1};
  /// That of this follower's last Fetch response, if it has ignored the response, which is a known bug, or -1.
  kraft::Offset ignored_high_watermark{-1};
  bool is_under_min_isr = false;  // it leads, and its ISR is too small for the settings that its broker has applied
};

}  // namespace kraftsim::kraft_host
