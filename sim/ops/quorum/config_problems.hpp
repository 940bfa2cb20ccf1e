// Problems with the values in the nodes' configurations: refused by Kafka, or silently overridden.
// The same checks serve `import` and `quorum describe`.
#pragma once

#include <vector>

#include "sim/cluster/quorum_mistakes.hpp"
#include "sim/ops/quorum/quorum.hpp"

namespace kraftsim::tools {

/// Applies to brokers in ZooKeeper mode as well.
void find_refused_values(const Quorum& quorum, std::vector<cluster::Problem>& problems);
/// Warns if the brokers' min.insync.replicas is, or may be, overridden by a cluster-wide default.
void find_overridden_min_isr(const Quorum& quorum, std::vector<cluster::Problem>& problems);

}  // namespace kraftsim::tools
