// The assumptions that the invariants rest on. Once a scenario has broken one, a violation is not evidence of a bug,
// and the run is inconclusive.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "sim/cluster/control_plane.hpp"

namespace kraftsim::check {

struct BrokenAssumption {
  enum class Reason : std::uint8_t {
    kConflictingVoterSets,  // the nodes' configurations name different voters
    kStaleMigrationZnode,   // a new quorum found the /migration znode that a rollback left behind
    kUndetectedCorruption,  // a node did not detect corruption on its disk
    /// Too many voters lost synced writes. A quorum that commits and one that elects share at least
    /// 2 * majority - voters voters, or at least one if the voter set can change.
    kSyncedWritesLost,
    kQuorumStateDeleted,  // a controller may have forgotten its vote
  };
  Reason reason;
  std::string message;
};

/// The first reason that applies, in the order of their declaration.
[[nodiscard]] std::optional<BrokenAssumption> broken_assumption(const cluster::ControlPlane& plane,
                                                                const cluster::ClusterSpec& spec);
/// A node's own assertions rest on more than the invariants do: they can fail once any disk has lost or corrupted
/// synced writes, even if no two quorums could have missed them. Returns why one may have failed through no bug.
[[nodiscard]] std::optional<std::string> assertion_exemption(const cluster::ControlPlane& plane,
                                                             const cluster::ClusterSpec& spec);

}  // namespace kraftsim::check
