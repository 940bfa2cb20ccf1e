// Connects an engine's NodeToControllerRequestThread to the simulated network.
// Kafka's code finds the controller, retries and times out. This class only carries requests, responses and notices.
#pragma once

#include <optional>
#include <vector>

#include "core/node/step.hpp"
#include "core/protocol/rpc.hpp"
#include "sim/model/kafka_engine/protocol.hpp"

namespace kraftsim::external {

/// At most one request is in flight. All use the same connection.
class EngineChannel {
 public:
  /// A broker's channel reports its failures and the controllers that it finds. `expiry` is the cause of a failure
  /// after `give_up_after`.
  struct Reporting {
    kraft::Duration give_up_after{};
    kraft::node::RequestFailed::Cause expiry{};
  };

  EngineChannel(kraft::NodeId self, std::optional<Reporting> reporting,
                kraft::node::Channel connection = kraft::node::Channel::kHeartbeat)
      : self_(self), reporting_(reporting), connection_(connection) {}

  /// Takes ChannelRequest and ChannelNotice, and returns false for any other effect.
  [[nodiscard]] bool apply(kraft::Time now, const Effect& effect);
  /// The request that `apply` has taken and `flush` has not sent yet, which the caller may complete.
  [[nodiscard]] kraft::node::Body* unsent() { return unsent_ ? &*unsent_ : nullptr; }
  /// Moves everything that has happened since the last call to `effects`.
  void flush(kraft::CorrelationId& next_correlation_id, kraft::node::Effects& effects);

  // Each adds the node and the bytes of the operation ChannelEvent to `body`, or returns false if the input does not
  // concern the request in flight.
  [[nodiscard]] bool receive(const kraft::node::Rpc& response, FieldWriter& body);
  [[nodiscard]] bool disconnected(const kraft::node::Disconnected& connection, FieldWriter& body);

  /// Whether the last request timed out in the channel's queue, and none has been sent since.
  [[nodiscard]] bool has_expired() const { return has_expired_; }

 private:
  struct InFlight {
    kraft::NodeId to{};
    kraft::protocol::RequestHeader header{};
    std::optional<kraft::CorrelationId> correlation_id{};  // none until it is sent
  };

  void read_request(kraft::Time now, FieldReader& in);
  void read_notice(FieldReader& in);
  void report(kraft::node::RequestFailed failure);
  void lose_controller();

  kraft::NodeId self_;
  std::optional<Reporting> reporting_;
  kraft::node::Channel connection_;
  std::optional<InFlight> in_flight_;
  std::optional<kraft::node::Body> unsent_;  // only with `in_flight_`
  std::vector<kraft::node::HangUp> hang_ups_;
  std::vector<kraft::node::Notice> notices_;
  std::optional<kraft::NodeId> turned_to_;  // the controller of the last request, and the time of the first to it
  kraft::Time turned_{};
  bool served_ = false;  // that controller has responded
  bool has_expired_ = false;
};

}  // namespace kraftsim::external
