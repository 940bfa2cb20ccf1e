// Translates the timeouts, error responses and exits of KRaft nodes into cluster::Reason, which names Kafka's
// configuration keys and error codes.
#pragma once

#include <optional>
#include <string_view>

#include "core/node/step.hpp"
#include "core/raft/config.hpp"
#include "sim/model/host/reason.hpp"
#include "sim/model/world/happening.hpp"

namespace kraftsim::kraft_host {

/// A response with an error code. It is cheaper to build and compare than its Reason, and most are throttled.
struct Rejection {
  kraft::Error error{};
  kraft::NodeId peer;
  std::string_view api;
  friend bool operator==(const Rejection&, const Rejection&) = default;
};

/// None unless the message is a response with an error code.
[[nodiscard]] std::optional<Rejection> rejection_in(const kraft::raft::Message& message);
[[nodiscard]] std::optional<Rejection> rejection_in(const kraft::node::Rpc& rpc);
[[nodiscard]] cluster::Reason reason_for(const Rejection& rejection);
/// None unless a timeout caused the transition. `leader` is the one that the replica knew before.
[[nodiscard]] std::optional<cluster::Reason> reason_for(const kraft::raft::Transitioned& transition,
                                                        const kraft::raft::ElectionPolicy& policy,
                                                        std::optional<kraft::NodeId> leader);
[[nodiscard]] cluster::Reason reason_for(const kraft::node::RequestFailed& failed);
[[nodiscard]] cluster::Reason reason_for(const kraft::node::LifecycleTimedOut& expired);
[[nodiscard]] cluster::Reason reason_for(const world::ConnectionLost& lost, std::string_view api);
[[nodiscard]] cluster::Reason exit_with(kraft::Error error);

}  // namespace kraftsim::kraft_host
