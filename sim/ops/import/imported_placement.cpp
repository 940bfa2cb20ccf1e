// Accounts for the placements that a deployment allows and its scenario does not have. One that the input requires
// withholds a pass. One that it merely allows becomes a condition, so a further spread never worsens a verdict.
#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>

#include "sim/ops/config/addresses.hpp"
#include "sim/ops/config/config_values.hpp"
#include "sim/ops/import/detail/importer.hpp"

namespace kraftsim::tools {

/// Single points of failure that the scenario cannot express.
void Importer::check_placement() {
  std::map<bool, std::set<std::string>> zones;  // of brokers, and of the other nodes; "": any zone, or a simulated one
  for (const Process& process : processes()) {
    const bool has_rack = process.settings->contains("broker.rack") &&
                          process.settings->origin("broker.rack").kind == Origin::Kind::kFile &&
                          !has_placeholder(process.settings->value("broker.rack"));
    const bool is_confined = !process.runtime->zones.empty() && !has_rack;
    zones[process.role == ProcessRole::kBroker || process.role == ProcessRole::kCombined].merge(
        is_confined ? std::set(process.runtime->zones) : std::set<std::string>{""});
  }
  for (const auto& [of_brokers, names] : zones) {
    const bool ignores_zones = of_brokers && !racks_origin_ && names.size() < broker_count_.value;
    if (names.contains("") || (names.size() > 2 && !ignores_zones)) continue;
    report_.withhold_pass(
        fmt::format("the {} are confined to {}, whose loss is not simulated", of_brokers ? "brokers" : "voters",
                    names.size() > 2 ? "zones or hosts that are not their racks" : "fewer than three zones or hosts"));
  }
  const std::vector<std::string> connect = usual_broker_settings().list("zookeeper.connect");
  const auto is_listed = [&](const Deployment::ZookeeperServer& server) {
    return std::ranges::count(server.hosts, address_host(connect.front())) > 0;
  };
  if (with_zookeeper_ && voters_.value > 1 && connect.size() == 1 &&
      std::ranges::count_if(deployment_.zookeeper, is_listed) == 1) {
    report_.withhold_pass(
        "zookeeper.connect names only one of the ZooKeeper servers, so brokers lose their sessions when it fails");
  }
}

/// The worst placement that unspread pods can have is all in one place, which no cluster survives, so it needs no run.
void Importer::add_placement_conditions() {
  using Spread = NodeRuntime::Spread;
  const bool has_zones = racks_origin_ && !deployment_.racks_are_hosts;
  const std::vector<Process> all = processes();
  for (const Process& process : all) {
    const NodeRuntime& runtime = *process.runtime;
    const bool is_broker_process = process.role == ProcessRole::kBroker || process.role == ProcessRole::kCombined;
    const bool is_pinned = runtime.zones.size() == 1 || !runtime.host.value.empty();
    const bool is_pod = runtime.manager.value == NodeRuntime::Manager::kKubernetes;
    if (is_pod && !is_pinned && runtime.spread < (has_zones ? Spread::kZones : Spread::kHosts)) {
      deployment_.conditions.insert(
          has_zones ? "the brokers and the voters are each spread evenly over the zones (no constraint requires it)"
                    : "no two brokers or voters share a machine (no constraint requires it)");
    }
    if (!is_pod && has_zones && !is_broker_process && !process.settings->contains("broker.rack")) {
      deployment_.conditions.insert("no rack has a majority of the voters");
    }
    if (is_broker_process && !has_zones && runtime.spread_zones > 0 &&
        std::cmp_greater(broker_count_.value, runtime.spread_zones)) {
      deployment_.conditions.insert(
          "no zone fails (the brokers' racks are not their zones, so one zone can have several replicas of a "
          "partition)");
    }
  }
}

}  // namespace kraftsim::tools
