// The record of one fault occurrence, and the types through which a fault acts. These are only declared here, so that
// the description of a fault does not depend on the simulated world.
#pragma once

#include <cstddef>
#include <utility>
#include <vector>

#include "core/base/ids.hpp"
#include "sim/model/world/profile.hpp"

namespace kraftsim::cluster {

using kraft::NodeId;

class ControlPlane;
class FaultContext;

/// One direction of a link.
using DirectedLink = std::pair<NodeId, NodeId>;

/// What one occurrence of a fault has changed, which is needed to end it.
struct AppliedFault {
  std::vector<NodeId> nodes;       // that it affected, in ascending order
  std::vector<DirectedLink> cuts;  // to heal
  std::vector<DirectedLink> blocks;  // from a host to the node whose port it cannot reach
  bool whole = false;              // of a flaky link: its cuts are healed at present
  std::vector<std::pair<DirectedLink, world::DamageId>> damages;
  std::vector<std::pair<NodeId, std::size_t>> absences;  // of a crash or a stop, as World::boot counts them
  std::vector<NodeId> clients;    // the hosts of producers and consumers that lost power with their rack
  std::vector<NodeId> reachable;  // brokers that it cut off from other nodes, but not from clients without a rack
};

}  // namespace kraftsim::cluster
