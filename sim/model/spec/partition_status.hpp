// The leader and ISR of one partition according to the committed metadata, in the same terms for every metadata mode.
// Whether the brokers that it names are running is a separate question.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "core/base/ids.hpp"
#include "core/base/inline_vector.hpp"
#include "core/base/time.hpp"

namespace kraftsim::cluster {

struct PartitionStatus {
  using Brokers = kraft::InlineVector<kraft::NodeId, 4>;

  std::string topic{};
  std::int32_t index = 0;
  std::optional<kraft::NodeId> leader{};
  Brokers replicas{};  // empty only in LeadershipsChanged, for a deleted partition
  Brokers isr{};       // may still hold the last in-sync replica of a partition without a leader
  /// The smallest ISR with which the leader accepts acks=all writes.
  std::int32_t min_isr = 1;
  std::int32_t adding = 0;    // the number of replicas that a reassignment is adding
  kraft::Duration max_lag{};  // the leader's replica.lag.time.max.ms

  friend bool operator==(const PartitionStatus&, const PartitionStatus&) = default;
};

/// The replicas outside the ISR from which a KRaft controller can elect a leader (KIP-966).
struct EligibleReplicas {
  std::span<const kraft::NodeId> elr{};
  std::span<const kraft::NodeId> last_known{};
};

/// The arguments are valid only during the call.
using PartitionVisitor = std::function<void(const PartitionStatus&, const EligibleReplicas&)>;

/// An observation of the leaders and ISRs that the observed controller has committed. Every run emits it, so it is
/// stored in flat arrays, without an allocation for each partition.
struct LeadershipsChanged {
  static constexpr kraft::NodeId kNoLeader{-1};
  struct Topic {
    std::string name{};
    std::int32_t partitions = 0;  // it owns the next so many entries of `partitions`
  };
  struct Partition {
    std::int32_t index = 0;
    kraft::NodeId leader = kNoLeader;
    std::int32_t replicas = 0;  // the next so many entries of `assigned`; 0: the partition was deleted
    std::int32_t min_isr = 1;
    std::int32_t max_lag_ms = 0;
    std::uint16_t in_sync = 0;  // the next so many entries of `brokers` are its ISR,
    std::uint16_t failed = 0;   // followed by the members whose log directory has failed
  };
  std::vector<Topic> topics{};
  std::vector<Partition> partitions{};
  std::vector<kraft::NodeId> brokers{};
  std::vector<kraft::NodeId> assigned{};
  bool is_complete = false;  // partitions that are not listed no longer exist

  void add(const PartitionStatus& status);
  /// Marks a member of the ISR of the last partition.
  void add_failed(kraft::NodeId member);
  /// Passes each partition in the order in which it was added, without PartitionStatus::adding.
  void visit(const std::function<void(const PartitionStatus&)>& each) const;
};

/// The gauges of a broker, over the partitions that it leads by its own metadata.
struct LedCounts {
  std::int64_t under_replicated = 0;  // a replica is out of sync that is not being added (KIP-352)
  std::int64_t under_min_isr = 0;     // fewer are in sync than min.insync.replicas asks for

  void add(const PartitionStatus& status);
};

}  // namespace kraftsim::cluster
