// Whom a fault means, at the moment at which it strikes.
#include "sim/model/faults/detail/fault_context.hpp"

#include <algorithm>
#include <set>

#include "sim/model/faults/process_control.hpp"
#include "sim/model/spec/spec.hpp"

namespace kraftsim::cluster {

std::vector<NodeId> FaultContext::nodes(const std::vector<Target>& targets) {
  std::vector<NodeId> all;
  for (const Target& target : targets) {
    if (!target.label.empty()) continue;  // no process remained for the label
    for (const NodeId node : plane_.resolve(target, rng_)) {
      if (std::ranges::find(all, node) == all.end()) all.push_back(node);
    }
  }
  return all;
}

std::vector<NodeId> FaultContext::clients_in_racks(const Targets& whom) {
  std::vector<NodeId> hosts;
  for (const Target& target : whom.targets) {
    if (target.kind != Target::Kind::kRack) continue;
    for (const NodeId host : client_hosts(target, plane_.data_clients())) hosts.push_back(host);
  }
  return hosts;
}

std::vector<NodeId> FaultContext::ascending(const Targets& whom) {
  std::vector<NodeId> all = nodes(whom.targets);
  std::erase_if(all, [&](NodeId node) { return !plane_.is_member(node); });
  std::ranges::sort(all);
  return all;
}

std::vector<std::vector<NodeId>> FaultContext::sharing(const Targets& whom, bool machine) {
  std::vector<std::vector<NodeId>> groups;
  std::set<NodeId> known;
  for (const NodeId node : ascending(whom)) {
    const std::vector<NodeId>& nodes = world().sharing(node, machine);
    if (known.insert(nodes.front()).second) groups.push_back(nodes);
  }
  return groups;
}

void FaultContext::struck(const std::vector<NodeId>& nodes) {
  std::vector<NodeId>& all = applied_.nodes;
  const auto middle = all.insert(all.end(), nodes.begin(), nodes.end());
  std::inplace_merge(all.begin(), middle, all.end());
}

std::vector<Target> FaultContext::by_number(const std::vector<NodeId>& nodes) {
  std::vector<Target> targets;
  for (const NodeId node : nodes) {
    if (is_broker(node)) {
      targets.push_back({Target::Kind::kBroker, node.value() - kFirstBroker + 1});
      continue;
    }
    // Only the port knows whether a coordinator is a controller.
    Target coordinator{Target::Kind::kController, node.value() - kFirstCoordinator + 1};
    if (plane_.resolve(coordinator, rng_).empty()) coordinator.kind = Target::Kind::kZookeeper;
    if (plane_.resolve(coordinator, rng_).empty()) coordinator.number = node.value() - kFirstOfEnsemble + 1;
    targets.push_back(coordinator);
  }
  return targets;
}

void end_absence(ControlPlane& plane, const AppliedFault& applied) {
  world::World& world = plane.world();
  for (const auto& [node, boot] : applied.absences) {
    world.restore_power(node);
    // As a service manager does it: what was told to stop and has not ended by now is killed, then started.
    if (world.boot(node) < boot) world.crash(node);
    if (!is_installed(world, node) && !world.planned_start(node)) continue;
    if (world.boot(node) == boot && plane.is_member(node) && world.may_start(node)) world.start(node);
  }
}

}  // namespace kraftsim::cluster
