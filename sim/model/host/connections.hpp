// How the connections of each channel open, back off and close.
// It is the same in every metadata mode; the world applies it.
#pragma once

#include "sim/model/spec/spec.hpp"
#include "sim/model/world/world.hpp"

namespace kraftsim::cluster {

/// The limits of the scenario's network, unless the node's configuration replaces them.
[[nodiscard]] world::ConnectionLimits connection_limits(const ClusterSpec& spec, const ConfigValues& config);
/// The options with the scenario's network and the policy of every channel.
[[nodiscard]] world::WorldOptions with_network(world::WorldOptions options, const ClusterSpec& spec);

}  // namespace kraftsim::cluster
