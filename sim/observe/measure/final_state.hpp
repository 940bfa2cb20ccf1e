// FinalState: the state in which a run leaves its cluster, according to the last committed metadata, and what is still
// degraded.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "sim/model/host/membership.hpp"
#include "sim/model/spec/partition_status.hpp"
#include "sim/observe/measure/pending.hpp"

namespace kraftsim::measure {

inline constexpr std::string_view kDegradedMetric = "degraded_at_end";

struct FinalNode {
  kraft::NodeId node{};
  std::string state{};  // "running", "paused", "down", or "absent" if the cluster does not miss it
  std::string role{};   // in the terms of its protocol; empty without a process
  bool is_voter = false;
  bool is_active_controller = false;
  cluster::Registration registration{};  // of a broker
};

struct FinalFeature {
  std::string name{};
  std::string level{};
};

/// The brokers of a partition. Many partitions have the same.
struct ReplicaSet {
  std::optional<kraft::NodeId> leader{};
  std::vector<kraft::NodeId> replicas{};
  std::vector<kraft::NodeId> isr{};
  std::vector<kraft::NodeId> elr{};
  std::vector<kraft::NodeId> last_known_elr{};
  std::int32_t min_isr = 1;

  [[nodiscard]] bool is_below_min_isr() const { return leader && std::ssize(isr) < min_isr; }
  [[nodiscard]] bool is_degraded() const { return !leader || isr.size() < replicas.size() || is_below_min_isr(); }
};

/// Consecutive partitions of one topic.
struct PartitionRange {
  std::string topic{};
  std::int32_t first = 0;
  std::vector<std::int32_t> sets{};  // indexes into FinalPartitions::sets
  std::int64_t first_row = 0;        // the number of partitions in earlier ranges
};

/// All partitions, in four bytes each. Every set is that of some partition.
struct FinalPartitions {
  struct Row {
    const std::string& topic;
    std::int32_t index;
    const ReplicaSet& set;
  };

  std::vector<PartitionRange> ranges{};
  std::vector<ReplicaSet> sets{};

  [[nodiscard]] std::size_t size() const;
  [[nodiscard]] Row at(std::size_t row) const;
  /// Calls `each` for the partitions whose set matches, until it returns false. `matches` is called once for each set.
  void for_each(const std::function<bool(const ReplicaSet&)>& matches,
                const std::function<bool(const Row&)>& each) const;
};

/// `source` calls its argument for every partition, topic by topic.
[[nodiscard]] FinalPartitions collect_partitions(const std::function<void(const cluster::PartitionVisitor&)>& source);

struct FinalState {
  std::vector<FinalNode> nodes{};  // in order of id
  std::vector<FinalFeature> features{};
  FinalPartitions partitions{};
  std::vector<Pending> degraded{};             // all that is pending, except for faults; empty: the cluster is healthy
  std::vector<std::int64_t> lasting_faults{};  // the indexes in Measures::faults of those still in effect

  /// The partitions whose first replica is not their leader, including those without one. That is not a degradation.
  [[nodiscard]] std::int64_t without_preferred_leader() const;
};

}  // namespace kraftsim::measure
