// The leader and ISR of one partition according to the committed metadata, in the same terms for every metadata mode.
// Whether the brokers that it names are running is a separate question.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "core/base/ids.hpp"

namespace kraftsim::cluster {

struct PartitionStatus {
  std::string topic{};
  std::int32_t index = 0;
  std::optional<kraft::NodeId> leader{};
  std::vector<kraft::NodeId> replicas{};  // empty only in PartitionsChanged, for a deleted partition
  std::vector<kraft::NodeId> isr{};       // may still hold the last in-sync replica of a partition without a leader
  /// The smallest ISR with which the leader accepts acks=all writes.
  std::int32_t min_isr = 1;

  friend bool operator==(const PartitionStatus&, const PartitionStatus&) = default;
};

/// An observation of partitions that were created, changed or deleted; see ClusterSpec::tracks_partitions.
struct PartitionsChanged {
  std::vector<PartitionStatus> partitions{};
};

}  // namespace kraftsim::cluster
