// Detects a server that cannot rejoin a working ensemble, because it accepted a later epoch in a failed election.
// ZooKeeper has the same gap: Learner.registerWithLeader rejects the leader until another election raises the epoch.
#pragma once

#include <optional>
#include <string>

namespace kraftsim::zookeeper {
class ZookeeperCluster;
}

namespace kraftsim::scenario {

/// Describes the lockout, if the ensemble has a leader and every running server either serves or is locked out.
[[nodiscard]] std::optional<std::string> epoch_lockout(const zookeeper::ZookeeperCluster& plane);

}  // namespace kraftsim::scenario
