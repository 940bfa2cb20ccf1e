// A combined node is one process, so a fault that names either of its two ids hits both roles.
#include "sim/analysis/experiment/fault_roles.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "sim/support/layout.hpp"

namespace kraftsim::report {
namespace {

std::map<std::size_t, RolesHit> totals_by_fault(std::span<const RolesHit> hits) {
  std::map<std::size_t, RolesHit> totals;
  for (const RolesHit& hit : hits) {
    RolesHit& total = totals[hit.fault];
    total.fault = hit.fault;
    total.times += hit.times;
    total.broker += hit.broker;
    total.dedicated_controller += hit.dedicated_controller;
    total.active_controller += hit.active_controller;
  }
  return totals;
}

bool differ_in(const RolesHit& a, const RolesHit& b, std::uint64_t RolesHit::* role) {
  return (a.*role == 0) != (b.*role == 0) || (a.*role == a.times) != (b.*role == b.times);
}

std::string roles_text(const RolesHit& hit) {
  const auto cases = [&](std::uint64_t count) {
    return count == hit.times ? "" : fmt::format(" in {} of {} cases", count_text(count), count_text(hit.times));
  };
  const std::string dedicated = "a dedicated controller" + cases(hit.dedicated_controller);
  std::string text;
  if (hit.broker == 0) {
    text = (hit.dedicated_controller > 0 ? dedicated : "a ZooKeeper server") + ", which leads no partitions";
  } else {
    text = "a broker and its partition leaders" + cases(hit.broker) +
           (hit.dedicated_controller > 0 ? ", and " + dedicated : "");
  }
  return text + (hit.active_controller == 0 ? " (never the active controller)"
                                            : fmt::format(" (the active controller{})", cases(hit.active_controller)));
}

}  // namespace

std::vector<RolesHit> roles_hit(const scenario::Scenario& scenario, const scenario::RunResult& run) {
  const cluster::ClusterSpec& spec = scenario.spec(run.coordination);
  std::vector<RolesHit> hits;
  for (const measure::Struck& struck : run.measures.faults) {
    if (!struck.planned || affects_only_clients(scenario.faults.at(*struck.planned).action)) continue;
    RolesHit hit{.fault = *struck.planned};
    for (const cluster::NodeId node : struck.nodes) {
      if (node == cluster::kClientNode) continue;
      hit.times = 1;
      const auto partner = cluster::partner_of(spec, node);
      if (cluster::is_broker(node) || partner) {
        hit.broker = 1;
      } else if (run.coordination != cluster::Coordination::kZookeeper && !cluster::is_of_ensemble(node)) {
        hit.dedicated_controller = 1;
      }
      if (struck.controller && (struck.controller == node || struck.controller == partner)) hit.active_controller = 1;
    }
    if (hit.times > 0) hits.push_back(hit);
  }
  std::vector<RolesHit> totals;
  for (const auto& [fault, total] : totals_by_fault(hits)) totals.push_back(total);
  return totals;
}

std::vector<RoleDifference> role_differences(std::span<const RolesHit> baseline, std::span<const RolesHit> variant) {
  const std::map<std::size_t, RolesHit> of_variant = totals_by_fault(variant);
  std::vector<RoleDifference> differences;
  for (const auto& [fault, total] : totals_by_fault(baseline)) {
    const auto other = of_variant.find(fault);
    if (other == of_variant.end()) continue;
    if (differ_in(total, other->second, &RolesHit::broker) ||
        differ_in(total, other->second, &RolesHit::active_controller)) {
      differences.push_back({total, other->second});
    }
  }
  return differences;
}

std::string role_difference_text(const RoleDifference& difference, const scenario::Scenario& scenario,
                                 const std::string& baseline, const std::string& variant) {
  return fmt::format("Not like for like: '{}' affects different roles. {}: {}. {}: {}.",
                     line(scenario.faults.at(difference.baseline.fault).action), baseline,
                     roles_text(difference.baseline), variant, roles_text(difference.variant));
}

}  // namespace kraftsim::report
