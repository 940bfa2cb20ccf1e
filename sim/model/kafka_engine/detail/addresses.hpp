// The endpoint that the engine protocol gives each node.
// Kafka needs endpoints in voter sets and responses, although the simulated network routes by node ID.
#pragma once

#include <cstdint>
#include <string>

#include "core/protocol/rpcs.hpp"

namespace kraftsim::external {

[[nodiscard]] inline kraft::protocol::Endpoint endpoint_of(kraft::NodeId node) {
  constexpr std::uint16_t kPort = 9093;
  return {.name = "CONTROLLER", .host = "controller-" + std::to_string(node.value()), .port = kPort};
}

}  // namespace kraftsim::external
