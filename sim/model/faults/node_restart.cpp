// The two nodes of a combined process exit one after the other; the process has exited when both have.
#include "sim/model/faults/node_restart.hpp"

#include <algorithm>

#include "sim/model/faults/process_control.hpp"
#include "sim/model/spec/supervision_spec.hpp"

namespace kraftsim::cluster {

bool NodeRestart::needs_signal(const world::World& world) const {
  const std::vector<NodeId>& nodes = world.sharing(node_);
  if (signalled_.empty()) return process_exists(world, node_) || world.awaits_restart(node_);
  for (std::size_t i = 0; i < nodes.size(); ++i) {
    if (world.exists(nodes[i]) && world.boot(nodes[i]) != signalled_[i]) return true;
  }
  return false;
}

NodeRestart::Action NodeRestart::advance(ControlPlane& plane, const std::function<Duration()>& downtime) {
  world::World& world = plane.world();
  if (done_) return Action::kNone;
  if (starts_at_) {
    if (world.now() < *starts_at_ || !world.may_start(node_)) return Action::kNone;
    done_ = true;
    world.start(node_);
    return Action::kStarted;
  }
  if (needs_signal(world)) {
    signalled_.clear();
    for (const NodeId each : world.sharing(node_)) signalled_.push_back(world.boot(each));
    if (grace_) kills_at_ = world.now() + *grace_;
    shut_down(plane, node_);
    world.plan_start(node_, world.now());
    return Action::kSignalled;
  }
  if (!process_exists(world, node_)) {
    if (signalled_.empty()) world.plan_start(node_, world.now());
    starts_at_ = world.now() + downtime();
    return Action::kExited;
  }
  if (world.now() < kills_at_) return Action::kNone;
  kills_at_ = kraft::kNever;
  world.crash(node_);
  return Action::kKilled;
}

std::optional<Duration> grace_of(const ClusterSpec& spec, NodeId node) {
  const auto& supervision =
      std::ranges::find(is_broker(node) ? spec.brokers : spec.coordinators, node, &NodeSpec::id)->supervision;
  return supervision ? std::optional(supervision->grace) : std::nullopt;
}

}  // namespace kraftsim::cluster
