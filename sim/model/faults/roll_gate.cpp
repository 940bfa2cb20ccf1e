// The gate of brokers concerns partitions, that of controllers and ZooKeeper servers their quorum. A combined node has
// to pass both.
#include "sim/model/faults/roll_gate.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

#include "sim/model/spec/keys/keys.hpp"

namespace kraftsim::cluster {
namespace {

/// Covers the changes that are not counted as repairs, such as reassignments and a new min.insync.replicas.
constexpr Duration kRescanEvery = std::chrono::seconds(10);

}  // namespace

GateCheck::GateCheck(RollGate gate, std::vector<NodeId> targets, const ClusterSpec& spec)
    : gate_(gate), targets_(std::move(targets)), quorum_(spec) {
  for (const NodeSpec& broker : spec.brokers) {
    if (spec.coordination == Coordination::kKraft && !keys::kBrokerBindsWhenReady.enabled(broker.config))
      binding_early_.insert(broker.id);
  }
}

Obstacle GateCheck::check_port(const ControlPlane& plane, const NodeHealth& nodes, NodeId node) const {
  const StartupPhase phase = plane.startup_phase(node);
  if (binding_early_.contains(node) && (phase == StartupPhase::kStarting || phase == StartupPhase::kLoadingLogs))
    return {};
  return nodes.listening(gate_ == RollGate::kControllerPort ? plane.world().sharing(node).front() : node);
}

void GateCheck::observe(const Fact& fact) {
  if (!scan_) return;
  if (const auto* changed = get_if<IsrChanged>(&fact); changed != nullptr && changed->joined) {
    scan_->repairs += changed->partitions;
  } else if (const auto* moved = get_if<LeadersMoved>(&fact)) {
    scan_->repairs += moved->repaired;
  } else if (holds_alternative<ActiveControllerChanged>(fact)) {
    invalidate();
  }
}

Obstacle GateCheck::check_partitions(const ControlPlane& plane, const NodeHealth& nodes, std::optional<NodeId> next) {
  if (!nodes.active_controller()) return {.kind = Obstacle::Kind::kNoController};
  std::vector<NodeId> unavailable = nodes.brokers_not_serving();
  if (scan_ && scan_->next == next && scan_->unavailable == unavailable &&
      scan_->repairs < scan_->obstacle.partitions && nodes.now() < scan_->at + kRescanEvery) {
    return scan_->obstacle;
  }
  const std::vector<PartitionStatus> partitions = plane.partitions();
  Obstacle obstacle = gate_ == RollGate::kMinIsr ? below_min_isr_without(partitions, *next)
                                                 : under_replicated(partitions, unavailable, next);
  invalidate();
  if (obstacle) scan_ = {.obstacle = obstacle, .next = next, .unavailable = std::move(unavailable), .at = nodes.now()};
  return obstacle;
}

Obstacle GateCheck::before(const ControlPlane& plane, const NodeHealth& nodes, const std::vector<NodeId>& process) {
  if (gate_ == RollGate::kNone) return {};
  if (checks_ports()) {
    for (const NodeId other : targets_) {
      if (std::ranges::count(process, other) > 0) continue;
      if (Obstacle obstacle = check_port(plane, nodes, other)) return obstacle;
    }
    return {};
  }
  for (const NodeId node : process) {
    Obstacle obstacle = is_broker(node) ? check_partitions(plane, nodes, node)
                                        : quorum_.can_spare(nodes, node, gate_ == RollGate::kMinIsr);
    if (obstacle) return obstacle;
  }
  return {};
}

Obstacle GateCheck::after(const ControlPlane& plane, const NodeHealth& nodes, const std::vector<NodeId>& process) {
  if (gate_ == RollGate::kNone) return {};
  for (const NodeId node : process) {
    if (Obstacle obstacle = checks_ports() ? check_port(plane, nodes, node) : nodes.serving(node)) return obstacle;
  }
  if (gate_ != RollGate::kInSync) return {};
  for (const NodeId node : process) {
    Obstacle obstacle = is_broker(node) ? check_partitions(plane, nodes, std::nullopt) : quorum_.caught_up(nodes, node);
    if (obstacle) return obstacle;
  }
  return {};
}

}  // namespace kraftsim::cluster
