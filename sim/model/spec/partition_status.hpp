// The leader and ISR of one partition according to the committed metadata, in the same terms for every metadata mode.
// Whether the brokers that it names are running is a separate question.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <span>
#include <string>

#include "core/base/ids.hpp"
#include "core/base/inline_vector.hpp"

namespace kraftsim::cluster {

inline constexpr kraft::NodeId kNoLeader{-1};

struct PartitionStatus {
  using Brokers = kraft::InlineVector<kraft::NodeId, 4>;

  std::string topic{};
  std::int32_t index = 0;
  std::optional<kraft::NodeId> leader{};
  Brokers replicas{};
  Brokers isr{};  // may still hold the last in-sync replica of a partition without a leader
  /// The smallest ISR with which the leader accepts acks=all writes.
  std::int32_t min_isr = 1;
  std::int32_t adding = 0;  // the number of replicas that a reassignment is adding

  friend bool operator==(const PartitionStatus&, const PartitionStatus&) = default;
};

/// The replicas outside the ISR from which a KRaft controller can elect a leader (KIP-966).
struct EligibleReplicas {
  std::span<const kraft::NodeId> elr{};
  std::span<const kraft::NodeId> last_known{};
};

/// The arguments are valid only during the call.
using PartitionVisitor = std::function<void(const PartitionStatus&, const EligibleReplicas&)>;

/// The gauges of a broker, over the partitions that it leads by its own metadata.
struct LedCounts {
  std::int64_t under_replicated = 0;  // a replica is out of sync that is not being added (KIP-352)
  std::int64_t under_min_isr = 0;     // fewer are in sync than min.insync.replicas asks for

  void add(const PartitionStatus& status);
};

}  // namespace kraftsim::cluster
