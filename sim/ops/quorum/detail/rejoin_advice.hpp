// Decides whether a node's files may be discarded or corrected, from the copies that the other voters have.
// Without evidence of an intact majority, the advice is a reference to the documentation.
#pragma once

#include <cstdint>
#include <string>

#include "sim/ops/quorum/checks.hpp"

namespace kraftsim::tools::checks {

/// The cluster id that the node's directory was formatted with, or else the configured one. Empty if it is unknown.
[[nodiscard]] std::string cluster_of(const QuorumNode& node);
[[nodiscard]] std::int64_t latest_epoch(const QuorumNode& node);
/// A node whose log is intact and not behind that of `node`, from a majority of such voters; nullptr if the given files
/// show no such majority. Without one, the files of `node` may be the last copy of committed metadata.
[[nodiscard]] const QuorumNode* intact_majority_without(const Quorum& quorum, const QuorumNode& node);
/// For a node with a wrong or missing cluster id. Only a directory that is seen to be empty may be formatted.
[[nodiscard]] Advice advice_to_join(const Quorum& quorum, const QuorumNode& node);

}  // namespace kraftsim::tools::checks
