// How the connections of each channel open, back off and close, and the configuration keys that change this.
// It is the same in every metadata mode; the world applies it.
#pragma once

#include <chrono>
#include <vector>

#include "sim/cluster/spec.hpp"
#include "sim/world/world.hpp"

namespace kraftsim::cluster {

inline constexpr std::chrono::seconds kKernelConnectTimeout{131};  // Linux, with the default tcp_syn_retries

[[nodiscard]] std::vector<ConfigKey> connection_keys(KeyRole role);
/// The limits of the scenario's network, unless the node's configuration replaces them.
[[nodiscard]] world::ConnectionLimits connection_limits(const ClusterSpec& spec, const ConfigValues& config);
/// The options with the scenario's network and the policy of every channel.
[[nodiscard]] world::WorldOptions with_network(world::WorldOptions options, const ClusterSpec& spec);

}  // namespace kraftsim::cluster
