// Candidates that place the nodes of one role evenly in the racks.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <map>

#include "sim/analysis/explain/detail/explain_candidates.hpp"
#include "sim/analysis/explain/places.hpp"
#include "sim/scenario/names.hpp"

namespace kraftsim::scenario {
namespace rack_spreads {
namespace {

/// With fewer racks, one of them has at least half of the nodes.
constexpr std::size_t kFewestRacks = 3;

/// The rack of each node of a role, in order of their numbers; empty for a node without one.
using Placement = std::vector<std::string>;

bool targets_a_rack(const cluster::Fault& fault) {
  bool found = false;
  cluster::FaultAction action = fault.action;
  cluster::map_targets(action, [&](const cluster::Target& target) {
    found = found || target.kind == cluster::Target::Kind::kRack;
    return target;
  });
  return found;
}

std::int64_t most_in_one_rack(const Placement& placement) {
  std::int64_t most = 0;
  for (const std::string& rack : placement) {
    if (!rack.empty()) most = std::max<std::int64_t>(most, std::ranges::count(placement, rack));
  }
  return most;
}

/// The role's own racks come first, so that it still has a node in the rack that fails. New racks come last.
Placement spread(const Placement& present, const std::map<keys::Role, Placement>& roles) {
  std::vector<std::string> racks;
  const auto add = [&](const std::string& rack) {
    if (!rack.empty() && std::ranges::count(racks, rack) == 0) racks.push_back(rack);
  };
  std::ranges::for_each(present, add);
  for (const auto& [role, placement] : roles) std::ranges::for_each(placement, add);
  for (int number = 1; racks.size() < kFewestRacks; ++number) add(fmt::format("new-rack-{}", number));
  Placement even;
  for (std::size_t node = 0; node < present.size(); ++node) even.push_back(racks[node % racks.size()]);
  return even;
}

/// Sets the racks of the role, and removes those of its single nodes.
void place(const Document& document, const cluster::ClusterSpec& spec, keys::Role role, const Placement& placement,
           Tried& candidate) {
  candidate.changes.push_back({.pointer = fmt::format("/cluster/{}/racks", section_name(role)), .value = placement});
  for (const Stated& stated : find_stated(document, "/cluster/nodes/*/rack")) {
    const std::optional<cluster::Target> target = cluster::parse_target(stated.name);
    const auto nodes = target ? fixed_nodes(*target, spec) : std::nullopt;
    if (nodes && nodes->size() == 1 && key_role(nodes->front(), spec.coordination) == role) {
      candidate.changes.push_back({.pointer = stated.pointer});
    }
  }
}

}  // namespace
}  // namespace rack_spreads

void add_rack_spreads(const Document& document, const Scenario& scenario, const Effect& effect,
                      std::vector<Tried>& tried) {
  using namespace rack_spreads;
  using enum keys::Role;
  if (effect.quantity == Effect::Quantity::kViolation || std::ranges::none_of(scenario.faults, targets_a_rack)) return;
  const cluster::ClusterSpec& spec = scenario.clusters.front();
  std::map<keys::Role, Placement> roles;
  for (const auto* nodes : {&spec.coordinators, &spec.brokers}) {
    for (const cluster::NodeSpec& node : *nodes) {
      roles[key_role(node.id, spec.coordination)].push_back(node.rack.value_or(""));
    }
  }
  for (const auto& [role, present] : roles) {
    const Placement even = spread(present, roles);
    if (most_in_one_rack(even) >= most_in_one_rack(present)) continue;
    const std::string_view section = section_name(role);
    Tried& candidate = add_setting(tried, fmt::format("{}.racks = {}", section, fmt::join(present, ", ")),
                                   fmt::format("{}.racks = {}", section, fmt::join(even, ", ")), {});
    place(document, spec, role, even, candidate);
    if (!spec.combined) continue;
    // A combined process fails with the rack of either of its roles.
    const keys::Role partner = role == kBroker ? kController : kBroker;
    if (roles.contains(partner) && most_in_one_rack(roles.at(partner)) > 0)
      place(document, spec, partner, even, candidate);
    return;
  }
}

}  // namespace kraftsim::scenario
