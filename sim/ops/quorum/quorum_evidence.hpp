// The checks of a quorum that the given files do not support, so that "no problem found" is not read as "healthy".
// Missing files do not change the exit code: describing part of a cluster is normal use.
#pragma once

#include <vector>

#include "sim/cluster/quorum_mistakes.hpp"
#include "sim/ops/quorum/quorum.hpp"

namespace kraftsim::tools {

/// Each entry has the severity "unknown" and no advice.
[[nodiscard]] std::vector<cluster::Problem> missing_evidence(const Quorum& quorum);

}  // namespace kraftsim::tools
