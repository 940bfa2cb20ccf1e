// Checks of the health of nodes, quorums and partitions, as an operator's tools would see it. Each returns what is
// wrong. The gates of a rolling restart and the conditions of faults are made of them.
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <vector>

#include "sim/model/faults/roll_record.hpp"
#include "sim/model/host/control_plane.hpp"
#include "sim/model/spec/partition_status.hpp"

namespace kraftsim::cluster {

/// The state of all nodes at one moment. Making it takes time in proportion to the nodes, not the partitions.
class NodeHealth {
 public:
  using NodeState = ControlPlane::NodeState;

  explicit NodeHealth(const ControlPlane& plane)
      : plane_(&plane), states_(plane.node_states(ControlPlane::Counts::kSkip)) {}

  [[nodiscard]] const NodeState& state(NodeId node) const;
  [[nodiscard]] std::optional<NodeId> active_controller() const;
  /// The leader of the quorum that this controller or ZooKeeper server belongs to; nullptr if there is none.
  [[nodiscard]] const NodeState* quorum_leader(NodeId coordinator) const;

  /// The process runs and accepts connections.
  [[nodiscard]] Obstacle listening(NodeId node) const;
  /// A broker is also registered and unfenced, as far as it knows.
  [[nodiscard]] Obstacle serving(NodeId node) const;
  /// In ascending order.
  [[nodiscard]] std::vector<NodeId> brokers_not_serving() const;
  [[nodiscard]] Time now() const { return plane_->world().now(); }

 private:
  const ControlPlane* plane_;
  std::vector<NodeState> states_;
};

/// Decides whether voters have caught up. Under load a follower always trails its leader, so it is compared with what
/// the leader had committed up to controller.quorum.fetch.timeout.ms earlier, as Strimzi's KafkaQuorumCheck does.
class QuorumHealth {
 public:
  explicit QuorumHealth(const ClusterSpec& spec);

  [[nodiscard]] Obstacle caught_up(const NodeHealth& nodes, NodeId coordinator);
  /// Whether all other voters have caught up, or with `majority_suffices` a majority of the voter set.
  [[nodiscard]] Obstacle can_spare(const NodeHealth& nodes, NodeId coordinator, bool majority_suffices);

 private:
  struct Mark {
    NodeId leader{-1};
    std::int64_t committed = 0;
    Time at{};
  };
  Duration tolerated_lag_;
  std::array<Mark, 2> marks_{};  // a migrating cluster has two quorums
};

/// The partitions without a leader, or with a replica that is outside the ISR or on one of the `unavailable` brokers.
/// The replicas on `excused` are ignored, and so is a missing leader that only this broker can replace.
[[nodiscard]] Obstacle under_replicated(const std::vector<PartitionStatus>& partitions,
                                        const std::vector<NodeId>& unavailable, std::optional<NodeId> excused);
/// The partitions of this broker whose ISR is, or without it would be, smaller than min.insync.replicas. Those that
/// have no more replicas than that minimum are ignored, because no wait would make their restart safe.
[[nodiscard]] Obstacle below_min_isr_without(const std::vector<PartitionStatus>& partitions, NodeId broker);

}  // namespace kraftsim::cluster
