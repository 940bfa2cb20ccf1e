// Logs of both metadata modes are those of a migration.
#include "sim/incident/observed.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "sim/ops/log_file.hpp"

namespace kraftsim::incident {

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

std::string fault_title(const Logs& logs, const InferredFault& fault) {
  if (fault.is_failed_start) return "failed start of " + node_name(logs, fault.node);
  std::vector<std::string> types;
  types.reserve(fault.types.size());
  for (const FaultType type : fault.types) types.push_back(type == FaultType::kStop ? "clean stop" : line(type));
  return fmt::format("{} of {}", fmt::join(types, " or "), node_name(logs, fault.node));
}

}  // namespace kraftsim::incident
