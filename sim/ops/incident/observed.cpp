// Logs of both metadata modes are those of a migration.
#include "sim/ops/incident/observed.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <array>

#include "sim/ops/log_file.hpp"

namespace kraftsim::incident {
namespace {

std::string noun(FaultType type) {
  constexpr std::array kNouns{"crash", "clean stop", "pause", "partition", "degraded links", "disk stall"};
  return kNouns.at(static_cast<std::size_t>(type));
}

}  // namespace

NodeMap::NodeMap(const Logs& logs)
    : mode_(!logs.has_zookeeper ? cluster::Coordination::kKraft
            : logs.has_kraft    ? cluster::Coordination::kMigration
                                : cluster::Coordination::kZookeeper) {
  const auto append = [](std::vector<std::int32_t>& ids, Node node) {
    ids.push_back(node.id);
    return static_cast<std::int32_t>(ids.size());
  };
  for (const auto& [node, log] : logs.nodes) {
    if (log.is_voter) coordinators_.emplace(node, cluster::coordinator_id(append(ids_.controllers, node)));
    if (log.is_voter && log.is_broker) brokers_.emplace(node, cluster::broker_id(append(ids_.brokers, node)));
    if (!node.is_zookeeper) continue;
    const std::int32_t number = append(ids_.servers, node);
    const bool migrates = mode_ == cluster::Coordination::kMigration;
    coordinators_.emplace(node, migrates ? cluster::ensemble_id(number) : cluster::coordinator_id(number));
  }
  for (const auto& [node, log] : logs.nodes) {
    if (!log.is_voter && !node.is_zookeeper) brokers_.emplace(node, cluster::broker_id(append(ids_.brokers, node)));
  }
  constexpr std::size_t kMostVoters = cluster::kClientNode.value() - cluster::kFirstOfEnsemble;
  if (const std::size_t most = std::max(ids_.controllers.size(), ids_.servers.size()); most > kMostVoters)
    throw tools::FileError(
        fmt::format("expected the logs of one cluster with at most {} voters, found {}", kMostVoters, most));
}

cluster::NodeId NodeMap::of(Node node) const {
  const auto found = coordinators_.find(node);
  return found != coordinators_.end() ? found->second : brokers_.at(node);
}

std::optional<cluster::NodeId> NodeMap::broker(Node node) const {
  const auto found = brokers_.find(node);
  return found != brokers_.end() ? std::optional(found->second) : std::nullopt;
}

std::string explanation_title(const Logs& logs, const InferredFault& fault, const Explanation& each) {
  const std::string name = node_name(logs, fault.node);
  if (each.type != FaultType::kPartition && each.type != FaultType::kBadLink)
    return fmt::format("{} of {}", noun(each.type), name);
  std::string peers = "all other nodes";
  if (each.links == Explanation::Links::kBrokers) peers = node_names(logs, fault.broker_peers);
  if (each.links == Explanation::Links::kCoordinators)
    peers = fmt::format("the {}{}", is_coordinator(logs, fault.node) ? "other " : "",
                        logs.has_kraft ? "controllers" : "ZooKeeper servers");
  return fmt::format("{} of {} {} {}", noun(each.type), name, each.type == FaultType::kBadLink ? "to" : "from", peers);
}

std::string fault_title(const Logs& logs, const InferredFault& fault) {
  if (fault.is_failed_start) return "failed start of " + node_name(logs, fault.node);
  if (fault.is_definite() && fault.likeliest().links != Explanation::Links::kAll)
    return explanation_title(logs, fault, fault.likeliest());
  std::vector<std::string> types;
  for (const FaultType type : fault.types) {
    if (type != FaultType::kBadLink || fault.types.size() == 1 || !fault.is_definite()) types.push_back(noun(type));
  }
  const std::string last = fmt::format("{} of {}", types.back(), node_name(logs, fault.node));
  types.pop_back();
  return types.empty() ? last : fmt::format("{} or {}", fmt::join(types, ", "), last);
}

Observed observe(const Findings& findings) {
  const Logs& logs = findings.logs;
  Observed observed{.origin = findings.faults.empty() ? logs.from : std::min(logs.from, findings.faults.front().at)};
  observed.measures.coordination = findings.nodes.mode();
  observed.measures.ids = findings.nodes.ids();
  observed.measures.end = observed.time(logs.to);
  add_failovers(findings, observed);
  add_timeline(findings, observed);
  return observed;
}

}  // namespace kraftsim::incident
