// Selects the checks for a cluster's metadata mode and runs them.
#include "sim/ops/quorum/quorum_problems.hpp"

#include <algorithm>
#include <map>
#include <tuple>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "sim/ops/quorum/checks.hpp"

namespace kraftsim::tools {
namespace repeated_problems {
namespace {

/// The message of a problem of one node, without that node's name. Empty for any other problem.
std::string message_pattern(const Quorum& quorum, const Problem& problem) {
  const QuorumNode* const node = problem.nodes.size() == 1 ? quorum.node(kraft::NodeId(problem.nodes[0])) : nullptr;
  if (node == nullptr || node->settings_from.empty()) return {};
  for (const std::string& name : {checks::named(*node), node->settings_from}) {
    const std::size_t at = problem.what.find(name);
    if (at != std::string::npos) return problem.what.substr(0, at) + '\n' + problem.what.substr(at + name.size());
  }
  return {};
}

/// Reports a problem that several nodes have once, with all of their ids and origins.
std::vector<Problem> merged(const Quorum& quorum, std::vector<Problem> problems) {
  std::vector<Problem> result;
  std::map<std::tuple<ProblemCode, Problem::Severity, std::string, std::string>, std::size_t> positions;
  for (Problem& problem : problems) {
    const std::string pattern = message_pattern(quorum, problem);
    const auto [position, is_new] =
        positions.try_emplace({problem.code, problem.severity, pattern, problem.advice.action()}, result.size());
    if (is_new || pattern.empty()) {
      result.push_back(std::move(problem));
      continue;
    }
    result[position->second].add_node(problem.nodes.front());
    for (const Origin& origin : problem.origins) result[position->second].add_origin(origin);
  }
  for (const auto& [key, position] : positions) {
    Problem& problem = result[position];
    if (std::get<2>(key).empty() || problem.nodes.size() < 2) continue;
    problem.what += fmt::format(". The same applies to {} {}", problem.nodes.size() == 2 ? "node" : "nodes",
                                fmt::join(problem.nodes.begin() + 1, problem.nodes.end(), ", "));
  }
  return result;
}

}  // namespace
}  // namespace repeated_problems

std::vector<checks::Check> checks::applicable_checks(const Quorum& quorum) {
  const MetadataMode mode = quorum.mode();
  const bool uses_kraft = mode != MetadataMode::kZookeeper;
  const bool uses_zookeeper = mode == MetadataMode::kZookeeper || mode == MetadataMode::kMigrating;
  std::vector<Check> applicable;
  for (const std::span<const Check> topic :
       {identity_checks(), storage_checks(), voter_checks(), config_checks(), release_checks(), endpoint_checks(),
        security_checks(), registration_checks(), election_checks(), zookeeper_checks()}) {
    std::ranges::copy_if(topic, std::back_inserter(applicable), [&](const Check& check) {
      return check.scope == Check::Scope::kAll || (check.scope == Check::Scope::kKraft ? uses_kraft : uses_zookeeper);
    });
  }
  return applicable;
}

std::vector<Problem> find_problems(const Quorum& quorum) {
  std::vector<Problem> problems;
  for (const QuorumNode& node : quorum.nodes) {
    const std::string newer = node.newer_format();
    if (newer.empty()) continue;
    const std::string message =
        fmt::format("the state of {}: {}. This is not a fault of the node; only node and cluster ids were checked",
                    checks::named(node), newer);
    checks::Findings(ProblemCode::kNewerFormat, problems).add({message, {}, Problem::Severity::kUnknown}).file(node);
  }
  const bool is_newer = !problems.empty();
  for (const checks::Check& check : checks::applicable_checks(quorum)) {
    checks::Findings found(check.code, problems);
    if (!is_newer || check.any_format) check.run(quorum, found);
  }
  std::ranges::move(checks::deployment_problems(quorum), std::back_inserter(problems));
  std::ranges::move(checks::container_network_problems(quorum), std::back_inserter(problems));
  const bool has_second_quorum =
      std::ranges::count(quorum.nodes, QuorumNode::Membership::kOtherQuorum, &QuorumNode::membership) > 0 ||
      std::ranges::any_of(problems, [](const Problem& problem) {
        return problem.code == ProblemCode::kTwoLeaders || problem.code == ProblemCode::kDivergingLogs;
      });
  for (Problem& problem : problems) {
    // Remedies are validated for known releases only, and most of them start a node.
    if (is_newer) problem.advice = {};
    if (has_second_quorum && problem.advice.is_remedy()) {
      problem.advice = cluster::Advice(cluster::KafkaDocs::kProvisioning);
    }
  }
  return repeated_problems::merged(quorum, std::move(problems));
}

}  // namespace kraftsim::tools
