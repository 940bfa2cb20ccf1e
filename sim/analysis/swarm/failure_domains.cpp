// The two nodes of a combined process are always in the same domain.
#include "sim/analysis/swarm/failure_domains.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>

namespace kraftsim::scenario {
namespace {

using cluster::ClusterSpec;
using cluster::Coordination;
using cluster::NodeId;
using DomainKind = FailureDomain::Kind;

/// A migration's controllers are started by its operator, and a fault that restarts one would start it too early.
bool starts_with_cluster(const ClusterSpec& spec, NodeId node) {
  return spec.coordination != Coordination::kMigration || cluster::is_broker(node) || cluster::is_of_ensemble(node);
}

FailureDomain domain_of(const ClusterSpec& spec, DomainKind kind, const std::vector<NodeId>& nodes) {
  std::set<NodeId> all;
  for (const NodeId node : nodes) {
    if (starts_with_cluster(spec, node)) all.insert(node);
    if (const auto partner = cluster::partner_of(spec, node)) all.insert(*partner);
  }
  FailureDomain domain{.kind = kind};
  for (const NodeId node : all) {
    domain.targets.push_back(numbered_target(node, spec.coordination));
    domain.has_brokers = domain.has_brokers || cluster::is_broker(node);
  }
  return domain;
}

void add_rack_domains(const ClusterSpec& spec, std::vector<FailureDomain>& domains) {
  std::map<std::string, std::vector<NodeId>> racks;
  for (const auto* nodes : {&spec.coordinators, &spec.brokers}) {
    for (const cluster::NodeSpec& node : *nodes) {
      if (node.rack) racks[*node.rack].push_back(node.id);
    }
  }
  if (racks.size() < 2) return;
  for (const auto& [rack, nodes] : racks) {
    FailureDomain domain = domain_of(spec, DomainKind::kRack, nodes);
    const bool is_whole_rack = domain.targets.size() == nodes.size() && spec.coordination != Coordination::kMigration;
    if (is_whole_rack) domain.targets = {"rack:" + rack};
    domains.push_back(std::move(domain));
  }
}

}  // namespace

std::string numbered_target(NodeId node, Coordination coordination) {
  return line(cluster::target_of(node, coordination));
}

std::vector<FailureDomain> failure_domains(const ClusterSpec& spec) {
  const bool brokers_control = spec.coordination != Coordination::kKraft || spec.combined;
  std::vector<FailureDomain> domains{{.kind = DomainKind::kLeader,
                                      .targets = {"active_controller"},
                                      .has_brokers = brokers_control,
                                      .has_unnamed_brokers = spec.combined}};
  if (spec.coordination != Coordination::kKraft) {
    domains.push_back({.kind = DomainKind::kLeader, .targets = {"zookeeper:leader"}});
  }
  for (const cluster::NodeSpec& node : spec.coordinators) {
    domains.push_back(domain_of(spec, DomainKind::kCoordinator, {node.id}));
  }
  for (const cluster::NodeSpec& node : spec.brokers) {
    if (!cluster::partner_of(spec, node.id)) domains.push_back(domain_of(spec, DomainKind::kBroker, {node.id}));
  }
  for (const cluster::MachineSpec& machine : spec.machines) {
    if (machine.nodes.size() > 1) domains.push_back(domain_of(spec, DomainKind::kMachine, machine.nodes));
  }
  add_rack_domains(spec, domains);
  std::erase_if(domains, [](const FailureDomain& domain) { return domain.targets.empty(); });
  return domains;
}

}  // namespace kraftsim::scenario
