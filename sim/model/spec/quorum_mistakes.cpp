// The words first, then what a scenario's nodes have of it.
#include "sim/model/spec/quorum_mistakes.hpp"

#include <algorithm>
#include <set>

#include <fmt/format.h>

#include "sim/model/spec/fault_words.hpp"

namespace kraftsim::cluster {
namespace {

/// "a: node 1, node 2; b: node 3".
std::string listed(const NodesBy& nodes, std::string_view between) {
  std::string text;
  for (const auto& [said, names] : nodes) {
    text += fmt::format("{}{}{}{}", text.empty() ? "" : "; ", said, between, names);
  }
  return text;
}

std::string in_brackets(const std::string& text) { return text.empty() ? "" : " (" + text + ")"; }

}  // namespace

std::string line(const Problem& problem) { return problem.what + in_brackets(line(problem.advice)); }

std::optional<Problem> several_clusters(const NodesBy& cluster_id, Advice advice) {
  if (cluster_id.size() < 2) return std::nullopt;
  return Problem{fmt::format("the nodes belong to different clusters ({}): they reject each other's requests "
                             "(INCONSISTENT_CLUSTER_ID)",
                             listed(cluster_id, ": ")),
                 std::move(advice)};
}

std::optional<Problem> voters_differ(const NodesBy& voters) {
  if (voters.size() < 2) return std::nullopt;
  std::string lists;
  for (const auto& [list, names] : voters) {
    const auto has = [&text = names](std::string_view part) { return text.find(part) != std::string::npos; };
    const bool plural = has(", ") || has(" and ") || has(" to ");
    lists += fmt::format("{}{} {} [{}]", lists.empty() ? "" : "; ", names, plural ? "list" : "lists", list);
  }
  return Problem{"controller.quorum.voters differs: " + lists +
                     ". Each node uses its own list. Up to Kafka 3.7, a controller that the voters do not list only "
                     "observes (INCONSISTENT_VOTER_SET), and a node refuses to start if its list differs from the ids "
                     "in its quorum-state file. In any release, different lists can elect two leaders. Adding or "
                     "removing a voter needs a dynamic quorum: from 3.9 for new clusters, from 4.1 for existing ones",
                 Advice(KafkaDocs::kMembership)};
}

Problem names_no_controller(const std::string& nodes, bool dynamic) {
  return {"the configuration of " + nodes + " specifies no controller",
          Advice(dynamic ? Remedy::kSetBootstrapServers : Remedy::kRestoreVoters)};
}

Problem share_an_address(const std::string& voters, const std::string& address, bool dynamic) {
  return {fmt::format("voters {} share the address {}, so requests for one of them reach another", voters, address),
          dynamic ? Advice(KafkaDocs::kProvisioning) : Advice(Remedy::kCorrectVoterAddresses)};
}

Problem new_disk(const std::string& node, NodeId id, const std::string& now, const std::string& before) {
  return {fmt::format("{} has a new disk{}; the voter set in the log still refers to its previous disk{}, and that "
                      "voter no longer responds",
                      node, in_brackets(now), in_brackets(before)),
          Advice(Remedy::kReplaceVoter, {line(id), before.empty() ? "ID" : before})};
}

Problem new_disk_without_majority(const std::string& node, const std::string& unavailable) {
  return {node +
              " has a new disk and does not count as a voter; remove-controller and add-controller need a leader, "
              "so they cannot repair the quorum now",
          Advice(Remedy::kRestoreMajority, {unavailable.empty() ? "any unavailable voter" : unavailable, node})};
}

Problem log_counts(const std::string& nodes, const std::string& named, const std::string& in_log) {
  return {fmt::format("controller.quorum.voters of {} lists {}, but the voter set in the log is {}, and the log takes "
                      "precedence",
                      nodes, named, in_log),
          Advice(Remedy::kSetBootstrapServers)};
}

Problem two_voters(bool can_add) {
  return {"the quorum has two voters: if either stops, there is no active controller",
          can_add ? Advice(Remedy::kAddVoter) : Advice(KafkaDocs::kMembership)};
}

Problem batch_too_large(std::int64_t records, std::int64_t bytes, std::int64_t most) {
  return {fmt::format("one request generates {} records of {} bytes in total, but a metadata log batch is limited to "
                      "{} bytes: any active controller that handles it resigns (RecordBatchTooLargeException)",
                      grouped(records), grouped(bytes), grouped(most)),
          Advice(Remedy::kSplitRequest)};
}

// ---- in a scenario ----

namespace {

std::set<NodeId> voters_of(const ClusterSpec& spec) {
  std::set<NodeId> ids;
  for (std::size_t i = 0; i + static_cast<std::size_t>(spec.observers) < spec.coordinators.size(); ++i) {
    ids.insert(spec.coordinators[i].id);
  }
  return ids;
}

std::set<NodeId> voters_of(const ClusterSpec& spec, const NodeSpec& node) {
  if (!node.voters) return voters_of(spec);
  std::set<NodeId> ids;
  for (const VoterAddress& voter : *node.voters) ids.insert(voter.id);
  return ids;
}

bool has_others_at_localhost(const NodeSpec& node) {
  return node.voters && std::ranges::any_of(*node.voters, [&](const VoterAddress& voter) {
           return voter.id != node.id && voter.is_local();
         });
}

std::string numbers(const std::set<NodeId>& ids) {
  std::string text;
  for (const NodeId id : ids) text += (text.empty() ? "" : ", ") + line(id);
  return text;
}

using Grouped = std::map<std::string, std::vector<NodeId>>;

NodesBy named(const Grouped& groups, const ClusterSpec& spec) {
  NodesBy result;
  for (const auto& [said, nodes] : groups) result[said] = names(nodes, spec.naming());
  return result;
}

}  // namespace

std::vector<Problem> mistakes_in_files(const ClusterSpec& spec) {
  Grouped clusters;
  Grouped voters;
  std::vector<NodeId> none;
  std::vector<NodeId> alone;
  bool any = false;
  for (const auto* nodes : {&spec.coordinators, &spec.brokers}) {
    for (const NodeSpec& node : *nodes) {
      any = any || node.voters || node.cluster_id != kClusterId;
      clusters[node.cluster_id].push_back(node.id);
      if (node.voters && node.voters->empty()) {
        none.push_back(node.id);
      } else {
        voters[numbers(voters_of(spec, node))].push_back(node.id);
      }
      if (has_others_at_localhost(node)) alone.push_back(node.id);
    }
  }
  std::vector<Problem> problems;
  if (!any) return problems;
  const Advice reformat(Remedy::kFormatEmptyNode, {"ID", "the node with the wrong cluster id"});
  if (auto problem = several_clusters(named(clusters, spec), reformat)) problems.push_back(*std::move(problem));
  if (!none.empty()) problems.push_back(names_no_controller(names(none, spec.naming()), spec.kraft_version > 0));
  if (spec.kraft_version > 0) {
    const std::string in_log = numbers(voters_of(spec));
    for (const auto& [said, nodes] : named(voters, spec)) {
      if (said != in_log) problems.push_back(log_counts(nodes, said, in_log));
    }
    return problems;
  }
  if (auto problem = voters_differ(named(voters, spec))) problems.push_back(*std::move(problem));
  if (!alone.empty()) {
    problems.push_back({fmt::format("controller.quorum.voters of {} lists the other voters at localhost, so {} only "
                                    "itself",
                                    names(alone, spec.naming()), alone.size() == 1 ? "it contacts"
                                        : "each contacts"),
                        Advice(Remedy::kCorrectVoterAddresses)});
  }
  return problems;
}

bool finds(const ClusterSpec& spec, const NodeSpec& node, const NodeSpec& other) {
  if (node.id == other.id) return true;
  if (node.cluster_id != other.cluster_id) return false;
  if (!node.voters || spec.kraft_version > 0) return true;
  const auto entry = std::ranges::find(*node.voters, other.id, &VoterAddress::id);
  return entry == node.voters->end() || !entry->is_local();
}

bool disagree_about_voters(const ClusterSpec& spec) {
  const auto disagrees = [&](const NodeSpec& node) {
    return node.voters && !node.voters->empty() && voters_of(spec, node) != voters_of(spec);
  };
  return spec.kraft_version == 0 && std::ranges::any_of(spec.coordinators, disagrees);
}

}  // namespace kraftsim::cluster
