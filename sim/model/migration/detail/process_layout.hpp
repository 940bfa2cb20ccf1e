// Where the parts of a migrating cluster run: the threads of the ZooKeeper clients, the node of the
// operator's shell, and which coordinators are KRaft controllers. Internal to this folder.
#pragma once

#include <vector>

#include "sim/model/migration/cluster.hpp"

namespace kraftsim::migration {

/// Above KRaft's threads and the data plane's.
inline constexpr zookeeper::Berth kAbove{.first_thread = data::DataPlane::kThread + 1};
inline constexpr NodeId kShell{0};  // where the operator's zookeeper-shell runs

inline bool is_controller(NodeId node) { return cluster::is_coordinator(node) && !cluster::is_of_ensemble(node); }

inline std::vector<NodeId> ensemble_of(const cluster::ClusterSpec& spec) {
  std::vector<NodeId> servers;
  for (const cluster::NodeSpec& node : spec.coordinators) {
    if (cluster::is_of_ensemble(node.id)) servers.push_back(node.id);
  }
  return servers;
}

}  // namespace kraftsim::migration
