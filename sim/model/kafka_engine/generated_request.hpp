// Has an engine generate an administrative request from the schemas of its release.
// The request takes the same path to the controller as any other.
#pragma once

#include <cstdint>
#include <optional>

#include "core/node/message.hpp"
#include "sim/model/kafka_engine/node.hpp"

namespace kraftsim::external {

/// `controller` runs Kafka's controller, whose metadata supply the names. None if it has failed meanwhile.
[[nodiscard]] std::optional<kraft::node::Body> generate_request(Session& session, kraft::NodeId controller,
                                                                kraft::Time now, std::uint64_t seed);

}  // namespace kraftsim::external
