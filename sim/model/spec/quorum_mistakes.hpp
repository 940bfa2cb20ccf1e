// What people get wrong in the files of a quorum's nodes, in one wording: `quorum describe` finds it in the files of a
// real cluster, `check` and the story of a run in a scenario.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "sim/model/spec/remedy.hpp"
#include "sim/model/spec/spec.hpp"

namespace kraftsim::cluster {

struct Problem {
  enum class Severity : std::uint8_t { kProblem, kWarning, kUnknown };
  std::string what;  // with the names of nodes and files
  Advice advice{};
  Severity severity = Severity::kProblem;
};
[[nodiscard]] std::string line(const Problem& problem);  // "what (advice)"

/// Names of nodes, by what their files say.
using NodesBy = std::map<std::string, std::string>;

/// None if they all say the same.
[[nodiscard]] std::optional<Problem> several_clusters(const NodesBy& cluster_id, Advice advice);
[[nodiscard]] std::optional<Problem> voters_differ(const NodesBy& voters);
[[nodiscard]] Problem names_no_controller(const std::string& nodes, bool dynamic);
[[nodiscard]] Problem share_an_address(const std::string& voters, const std::string& address, bool dynamic);
// ---- the next three under kraft.version 1, where the log alone says who votes (KIP-853) ----
/// Directory ids may be empty: not known.
[[nodiscard]] Problem new_disk(const std::string& node, NodeId id, const std::string& now, const std::string& before);
/// The same while no leader can be elected. `unavailable` names the voters that are down; it may be empty.
[[nodiscard]] Problem new_disk_without_majority(const std::string& node, const std::string& unavailable);
[[nodiscard]] Problem log_counts(const std::string& nodes, const std::string& named, const std::string& in_log);
/// `can_add`: the quorum is known to be dynamic, and may have a leader.
[[nodiscard]] Problem two_voters(bool can_add = false);
/// Of the metadata log, which takes batches of at most `most` bytes.
[[nodiscard]] Problem batch_too_large(std::int64_t records, std::int64_t bytes, std::int64_t most);

// ---- in a scenario, where a node's files are said to differ ----

/// Why its controllers do not work together as they should; empty: nothing keeps them from it.
[[nodiscard]] std::vector<Problem> mistakes_in_files(const ClusterSpec& spec);
/// A request of one gets to the other: they are of one cluster, and who asks does not look for the other at localhost.
/// (Whoever leads tells its address, so that it is found all the same.)
[[nodiscard]] bool finds(const ClusterSpec& spec, const NodeSpec& node, const NodeSpec& other);
/// Raft promises nothing to voters that disagree about who votes.
[[nodiscard]] bool disagree_about_voters(const ClusterSpec& spec);

}  // namespace kraftsim::cluster
