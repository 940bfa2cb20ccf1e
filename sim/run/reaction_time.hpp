// How long a cluster and its clients can take to react to a silent node, derived from their timeouts.
// Generated failures are measured against these times.
#pragma once

#include "core/base/time.hpp"
#include "sim/model/spec/spec.hpp"

namespace kraftsim::scenario {

/// Until a controller has been elected and has fenced the node, in the worst case. A multiple of 10 s.
[[nodiscard]] kraft::Duration fencing_time(const cluster::ClusterSpec& spec);
/// Until the ISRs have shrunk and the clients' requests have timed out as well. A client that can still reach the node
/// may need longer.
[[nodiscard]] kraft::Duration reaction_time(const cluster::ClusterSpec& spec);

[[nodiscard]] kraft::Duration round_up_to_ten_seconds(kraft::Duration length);

/// Long enough for the failure of any node to be detected, and for its successor to take over.
[[nodiscard]] kraft::Duration detection_time(const cluster::ClusterSpec& spec);

}  // namespace kraftsim::scenario
