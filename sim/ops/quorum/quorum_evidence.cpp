// A node is expected if it is a voter, a registered broker, or any of its files was given.
#include "sim/ops/quorum/quorum_evidence.hpp"

#include <set>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "sim/ops/config/config_values.hpp"

namespace kraftsim::tools {

std::vector<cluster::Problem> missing_evidence(const Quorum& quorum) {
  std::set<std::int32_t> without_log;
  for (const QuorumVoter& voter : quorum.voters) without_log.insert(voter.id.value());
  for (const QuorumNode& node : quorum.nodes) without_log.insert(node.id.value());
  if (const ClusterState* metadata = quorum.newest_metadata()) {
    for (const auto& [id, broker] : metadata->brokers) without_log.insert(id.value());
  }
  without_log.erase(-1);
  std::set<std::int32_t> without_config = without_log;
  std::set<std::int32_t> partial_config;
  std::set<std::string> unresolved;
  for (const QuorumNode& node : quorum.nodes) {
    if (node.has_log_dir) without_log.erase(node.id.value());
    if (node.settings.empty()) continue;
    without_config.erase(node.id.value());
    if (!node.settings_are_whole) partial_config.insert(node.id.value());
    for (const auto& [key, value] : node.settings) {
      if (has_placeholder(value)) unresolved.insert(key);
    }
  }
  std::vector<cluster::Problem> unknowns;
  const auto unknown = [&](std::string what) {
    unknowns.push_back({std::move(what), {}, cluster::Problem::Severity::kUnknown});
  };
  const auto unknown_for = [&](const auto& subjects, const char* what, const char* why) {
    if (!subjects.empty()) unknown(fmt::format("{} {}: {}", what, fmt::join(subjects, ", "), why));
  };
  const auto unknown_of_nodes = [&](const std::set<std::int32_t>& ids, const char* what, const char* why) {
    unknown_for(ids, fmt::format("{} of {}", what, ids.size() == 1 ? "node" : "nodes").c_str(), why);
  };
  if (quorum.voters.empty()) unknown("the voter set: no readable metadata log or configuration specifies it");
  if (quorum.voters_are_assumed) unknown("the voter set: all registered controllers are assumed to be voters");
  if (quorum.voters_may_be_outdated) {
    unknown("the current voter set: it may have changed in the part of a corrupt log that the other logs lack");
  }
  unknown_for(quorum.unread_settings, "the configuration in",
              "found but not read; specify the file that the node uses");
  unknown_of_nodes(without_log, "cluster id, directory id, log and election state", "no log directory was given");
  unknown_of_nodes(without_config, "listeners, voter addresses and configuration values", "no configuration was given");
  unknown_of_nodes(partial_config, "whether Kafka accepts the complete configuration",
                   "a container image or operator adds settings");
  unknown_for(unresolved, "the value of", "placeholders are resolved when the node starts");
  return unknowns;
}

}  // namespace kraftsim::tools
