// Decides which of the given log directories belong to one quorum. A directory of another cluster, or with a voter set
// of its own, is no evidence about this quorum's voters, leader or log.
#pragma once

#include <vector>

#include "sim/ops/quorum/quorum.hpp"

namespace kraftsim::tools {

/// Sets each node's `membership`. The quorum is the one that most controllers' logs agree on.
void find_membership(std::vector<QuorumNode>& nodes);

}  // namespace kraftsim::tools
