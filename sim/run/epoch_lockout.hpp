// Detects a server that cannot rejoin a working ensemble, because it accepted a later epoch in a failed election.
// ZooKeeper has the same gap: Learner.registerWithLeader rejects the leader until another election raises the epoch.
#pragma once

#include <optional>
#include <string>

namespace kraftsim::zookeeper {
class ZookeeperCluster;
}

namespace kraftsim::scenario {

struct RunResult;

/// Describes the lockout, if the ensemble has a leader and every running server either serves or is locked out.
[[nodiscard]] std::optional<std::string> epoch_lockout(const zookeeper::ZookeeperCluster& plane);

/// A generated scenario expects every server to rejoin, which ZooKeeper does not guarantee after two failed elections.
/// No choice of faults rules those out, so such a run is inconclusive. An expectation that a user wrote is not exempt.
void exempt_epoch_lockout(RunResult& run);

}  // namespace kraftsim::scenario
