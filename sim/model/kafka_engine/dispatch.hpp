// Whether a message in the effects of an external Raft client is issued, leaves the node, or both.
//
// A request waits in NetworkClient while its connection is busy, and may leave after the client has abandoned it. It
// appears in the effects twice: the invariants see it when it is issued, and the network when it leaves.
#pragma once

#include <cstdint>

#include "core/raft/message.hpp"

namespace kraftsim::external {

enum class Dispatch : std::uint8_t { kImmediate, kQueued, kReleased };

class Session;

/// To be called once for each message in the effects.
[[nodiscard]] Dispatch take_dispatch(Session& session, const kraft::raft::Message& message);

}  // namespace kraftsim::external
