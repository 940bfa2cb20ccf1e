// Chooses the version of a Raft request between two external nodes of different releases, as Kafka's NetworkClient
// does after ApiVersions. It happens on delivery, because the receiver may have changed its release on the way.
#pragma once

#include <optional>

#include "core/raft/message.hpp"

namespace kraftsim::external {

class Session;

/// Has the sender's engine write the request again in the highest version that the receiver supports. If no common
/// version can express it, returns the response that stands for the sender's UnsupportedVersionException.
[[nodiscard]] std::optional<kraft::raft::Body> negotiate_version(Session& session, const kraft::raft::Message& request);

/// Makes an external sender see this response as that exception.
void note_unsupported_version(Session& session, const kraft::raft::Message& response);

}  // namespace kraftsim::external
