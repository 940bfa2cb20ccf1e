// Distinct processes take precedence over the role: a new label whose role is held by a labelled process gets another.
#include "sim/model/faults/target_labels.hpp"

#include <algorithm>

#include "sim/model/spec/spec.hpp"
#include "sim/model/world/world.hpp"

namespace kraftsim::cluster {

std::vector<NodeId> TargetLabels::select(const Target& target, const ControlPlane& plane, kraft::Rng& rng) const {
  using Kind = Target::Kind;
  const std::vector<NodeId> holder = plane.resolve({.kind = target.kind}, rng);
  if (holder.empty()) return {};
  const auto shares_process = [&](NodeId a, NodeId b) { return std::ranges::count(plane.world().sharing(a), b) > 0; };
  std::vector<NodeId> free =
      plane.resolve({.kind = is_broker(holder.front()) ? Kind::kAllBrokers : Kind::kAllCoordinators}, rng);
  std::erase_if(free, [&](NodeId node) {
    return is_of_ensemble(node) != is_of_ensemble(holder.front()) ||
           std::ranges::any_of(nodes_, [&](const auto& bound) { return shares_process(bound.second, node); });
  });
  const bool wants_role = target.kind == Kind::kLeader || target.kind == Kind::kActiveController;
  const Kind role =
      target.kind == Kind::kLeader || target.kind == Kind::kAnyFollower ? Kind::kLeader : Kind::kActiveController;
  const std::vector<NodeId> leader = plane.resolve({.kind = role}, rng);
  std::vector<NodeId> preferred = free;
  std::erase_if(preferred,
                [&](NodeId node) { return wants_role != (!leader.empty() && shares_process(leader.front(), node)); });
  return draw(preferred.empty() ? free : preferred, 1, rng);
}

std::vector<NodeId> TargetLabels::resolve(const Target& target, const ControlPlane& plane, kraft::Rng& rng) {
  if (target.label.empty()) return plane.resolve(target, rng);
  if (!nodes_.contains(target.label)) {
    const std::vector<NodeId> selected = select(target, plane, rng);
    if (selected.empty()) return {};
    nodes_.emplace(target.label, selected.front());
  }
  // A combined process has its controller first and its broker last.
  const std::vector<NodeId>& process = plane.world().sharing(nodes_.at(target.label));
  return {target.kind == Target::Kind::kAnyBroker ? process.back() : process.front()};
}

}  // namespace kraftsim::cluster
