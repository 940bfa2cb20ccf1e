// The epoch only breaks ties: a single voter that restarts often reaches a higher epoch than a healthy quorum.
#include "sim/ops/quorum/detail/quorum_membership.hpp"

#include <algorithm>
#include <functional>
#include <iterator>
#include <tuple>

namespace kraftsim::tools {
namespace {

using Membership = QuorumNode::Membership;

bool lists_directory(const ClusterState& log, kraft::NodeId id, const std::string& directory) {
  return log.voters && std::ranges::any_of(log.voters->voters, [&](const auto& voter) {
           return voter.voter_id == id && line(voter.voter_directory_id) == directory;
         });
}

bool is_voter_in(const ClusterState& log, const QuorumNode& node) {
  return lists_directory(log, node.id, node.meta.value("directory.id"));
}

/// Whether formatting made `node` a voter of a quorum that `other` does not know.
bool bootstraps_other_quorum(const QuorumNode& node, const ClusterState& other) {
  const ClusterState& own = *node.metadata;
  if (own.end_offset > 0 || !is_voter_in(own, node) || (!other.voters && other.end_offset == 0)) return false;
  return !is_voter_in(other, node) || (own.voters->voters.size() == 1 && other.voters->voters.size() > 1);
}

/// Whether the log of `node`, which has a voter set, shows that it has the same origin as that of `other`.
bool shares_history(const QuorumNode& node, const QuorumNode& other) {
  const ClusterState& own = *node.metadata;
  const ClusterState& theirs = *other.metadata;
  if (std::ranges::any_of(own.topics, [&](const auto& topic) { return theirs.topics.contains(topic.first); })) {
    return true;
  }
  if (!theirs.voters) return own.controllers.contains(other.id) || own.brokers.contains(other.id);
  return std::ranges::any_of(own.voters->voters, [&](const auto& voter) {
    return lists_directory(theirs, voter.voter_id, line(voter.voter_directory_id));
  });
}

Membership relative_membership(const QuorumNode& node, const QuorumNode& reference) {
  if (node.meta.empty() || reference.meta.empty()) return Membership::kMember;
  const std::string id = node.meta.value("cluster.id");
  if (!id.empty() && id != reference.meta.value("cluster.id")) return Membership::kOtherCluster;
  if (!node.metadata || !reference.metadata) return Membership::kMember;
  bool conflicts = bootstraps_other_quorum(node, *reference.metadata);
  if (node.end_offset() > 0 && reference.end_offset() > 0) {
    conflicts = node.metadata->voters ? !shares_history(node, reference)
                                      : reference.metadata->voters && !shares_history(reference, node);
  }
  return conflicts ? Membership::kOtherQuorum : Membership::kMember;
}

}  // namespace

void find_membership(std::vector<QuorumNode>& nodes) {
  std::vector<std::reference_wrapper<const QuorumNode>> formatted;
  std::ranges::copy_if(nodes, std::back_inserter(formatted), [](const QuorumNode& node) { return !node.meta.empty(); });
  const auto support = [&](const QuorumNode& reference) {
    std::size_t controllers = 0;
    std::size_t all = 0;
    for (const QuorumNode& node : formatted) {
      if (relative_membership(node, reference) != Membership::kMember) continue;
      ++all;
      if (node.end_offset() == 0) continue;
      if (node.metadata->controllers.contains(node.id) || is_voter_in(*node.metadata, node)) ++controllers;
    }
    const bool has_topics = reference.metadata && !reference.metadata->topics.empty();
    return std::tuple(reference.meta.contains("cluster.id"), reference.end_offset() > 0, controllers, has_topics,
                      reference.metadata.has_value(), all, reference.metadata ? reference.metadata->last_epoch : 0,
                      reference.end_offset());
  };
  const auto reference = std::ranges::max_element(formatted, {}, support);
  if (reference == formatted.end() || !reference->get().meta.contains("cluster.id")) return;
  for (QuorumNode& node : nodes) node.membership = relative_membership(node, *reference);
}

}  // namespace kraftsim::tools
