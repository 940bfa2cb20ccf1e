// GateCheck: evaluates the gate of a rolling restart before and after the restart of a process.
// It can be polled: the partitions are scanned again only when the previous result may no longer hold.
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <vector>

#include "sim/model/faults/fault_roll.hpp"
#include "sim/model/faults/health.hpp"
#include "sim/model/host/observation.hpp"

namespace kraftsim::cluster {

class GateCheck {
 public:
  /// `targets`: the nodes whose ports are checked before another is restarted.
  GateCheck(RollGate gate, std::vector<NodeId> targets, const ClusterSpec& spec);
  void add_target(NodeId node) { targets_.push_back(node); }

  /// Must be given every observation.
  void observe(const Fact& fact);
  /// The next check scans the partitions.
  void invalidate() { scan_.reset(); }

  /// `process`: the nodes of one process.
  [[nodiscard]] Obstacle before(const ControlPlane& plane, const NodeHealth& nodes, const std::vector<NodeId>& process);
  [[nodiscard]] Obstacle after(const ControlPlane& plane, const NodeHealth& nodes, const std::vector<NodeId>& process);

 private:
  /// A scan that found an obstacle. Each of its partitions needs at least one repair.
  struct Scan {
    Obstacle obstacle{};
    std::optional<NodeId> next{};
    std::vector<NodeId> unavailable{};
    Time at{};
    std::int64_t repairs = 0;  // since then: ISR expansions, elections of a missing leader, and deletions
  };
  /// `next`: the broker that is about to be restarted.
  [[nodiscard]] Obstacle check_partitions(const ControlPlane& plane, const NodeHealth& nodes,
                                          std::optional<NodeId> next);

  [[nodiscard]] Obstacle check_port(const ControlPlane& plane, const NodeHealth& nodes, NodeId node) const;
  [[nodiscard]] bool checks_ports() const { return gate_ == RollGate::kPort || gate_ == RollGate::kControllerPort; }

  RollGate gate_;
  std::vector<NodeId> targets_;
  QuorumHealth quorum_;
  std::set<NodeId> binding_early_;  // by their release at the start of the run
  std::optional<Scan> scan_;
};

}  // namespace kraftsim::cluster
