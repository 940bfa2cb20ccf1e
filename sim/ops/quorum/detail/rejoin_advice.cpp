// Advice that depends on an intact majority of voters.
#include "sim/ops/quorum/detail/rejoin_advice.hpp"

#include <algorithm>
#include <map>
#include <set>

#include "sim/ops/config/secrets.hpp"
#include "sim/support/shell_word.hpp"

namespace kraftsim::tools::checks {
namespace {

/// Topic ids and the directory ids of voters are unique across clusters.
bool are_of_one_cluster(const QuorumNode& node, const QuorumNode& other) {
  if (!node.metadata || !other.metadata) return false;
  const auto has_topic = [&](const auto& topic) { return node.metadata->topics.contains(topic.first); };
  const auto is_disk = [directory = node.meta.value("directory.id")](const auto& voter) {
    return line(voter.voter_directory_id) == directory;
  };
  return std::ranges::any_of(other.metadata->topics, has_topic) ||
         (other.metadata->voters && std::ranges::any_of(other.metadata->voters->voters, is_disk));
}

/// Whether the corrupt files of `node` have a record or an epoch that the intact log of `other` lacks.
bool is_ahead_of(const QuorumNode& node, const QuorumNode& other) {
  return node.unreadable_cause == FileError::Cause::kCorruptLog &&
         (node.corrupt_extent.end_offset > other.end_offset() ||
          node.corrupt_extent.epoch > other.metadata->last_epoch || latest_epoch(node) > latest_epoch(other));
}

}  // namespace

std::string cluster_of(const QuorumNode& node) {
  if (!node.meta.empty()) return printable_value("cluster.id", node.meta.value("cluster.id"));
  return node.is_zookeeper_broker() ? "" : known_value(node, "cluster.id");
}

std::int64_t latest_epoch(const QuorumNode& node) {
  return std::max(node.quorum_state ? node.quorum_state->leader_epoch : 0,
                  node.metadata ? node.metadata->last_epoch : node.corrupt_extent.epoch);
}

const QuorumNode* intact_majority_without(const Quorum& quorum, const QuorumNode& node) {
  if (quorum.voters_may_be_outdated) return nullptr;
  std::map<std::string, std::set<NodeId>> intact;  // by cluster id
  for (const QuorumNode& other : quorum.nodes) {
    if (other.id == node.id || !quorum.votes(other) || !other.unreadable.empty() || other.end_offset() == 0) continue;
    if (is_ahead_of(node, other)) continue;
    std::set<NodeId>& voters = intact[cluster_of(other)];
    voters.insert(other.id);
    if (2 * voters.size() > quorum.voters.size() && !cluster_of(other).empty()) return &other;
  }
  return nullptr;
}

Advice advice_to_join(const Quorum& quorum, const QuorumNode& node) {
  const QuorumNode* const member = intact_majority_without(quorum, node);
  if (member == nullptr || !node.has_log_dir || !node.unreadable.empty()) return Advice(KafkaDocs::kProvisioning);
  if (node.end_offset() == 0 && !node.has_partitions)
    return Advice(Remedy::kFormatEmptyNode, {scenario::shell_word(cluster_of(*member)), named(node)});
  if (are_of_one_cluster(node, *member)) return Advice(Remedy::kRestoreClusterId, {cluster_of(*member), node.path});
  return Advice(KafkaDocs::kProvisioning);
}

}  // namespace kraftsim::tools::checks
