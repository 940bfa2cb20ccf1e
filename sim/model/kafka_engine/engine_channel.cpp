// Reports the same notices as kraft::node::ControllerChannel, so that measures do not depend on the engine.
#include "sim/model/kafka_engine/engine_channel.hpp"

#include <fmt/format.h>

#include <chrono>
#include <utility>

#include "core/base/check.hpp"

namespace kraftsim::external {
namespace engine_channel {
namespace {

/// The codes of the effect ChannelNotice.
enum class Notice : std::uint8_t { kClosed, kAttemptTimedOut, kExpired, kNoController };

std::string_view api_name(std::int16_t key) {
  namespace node = kraft::node;
  const bool is_heartbeat =
      key == kraft::protocol::any(kraft::protocol::Request(node::BrokerHeartbeatRequest{})).message->id;
  return node::api_name(is_heartbeat ? node::Body(node::BrokerHeartbeatRequest{}) : node::BrokerRegistrationRequest{});
}

}  // namespace
}  // namespace engine_channel

bool EngineChannel::apply(kraft::Time now, const Effect& effect) {
  FieldReader in(effect.body);
  if (effect.kind == EffectKind::kChannelRequest) read_request(now, in);
  if (effect.kind == EffectKind::kChannelNotice) read_notice(in);
  return effect.kind == EffectKind::kChannelRequest || effect.kind == EffectKind::kChannelNotice;
}

void EngineChannel::read_request(kraft::Time now, FieldReader& in) {
  namespace node = kraft::node;
  if (in_flight_) protocol_error("a channel has two requests in flight");
  const kraft::NodeId to(in.i32());
  kraft::protocol::Reader bytes(in.bytes());
  const auto [header, request] = kraft::protocol::read_request(bytes);
  if (bytes.error()) protocol_error("a request to the controller cannot be read: " + bytes.error()->what);
  if (const auto* heartbeat = get_if<node::BrokerHeartbeatRequest>(&request)) {
    unsent_ = *heartbeat;
  } else if (const auto* broker = get_if<node::BrokerRegistrationRequest>(&request)) {
    unsent_ = *broker;
  } else if (const auto* controller = get_if<node::ControllerRegistrationRequest>(&request)) {
    unsent_ = *controller;
  } else if (const auto* change = get_if<node::AlterPartitionRequest>(&request)) {
    unsent_ = *change;
  } else {
    protocol_error("a channel sent a request other than a registration, a heartbeat or AlterPartition");
  }
  in_flight_ = {.to = to, .header = header};
  has_expired_ = false;
  if (std::exchange(turned_to_, to) != to) turned_ = now;
}

void EngineChannel::read_notice(FieldReader& in) {
  using Cause = kraft::node::RequestFailed::Cause;
  using engine_channel::Notice;
  const auto notice = static_cast<Notice>(in.i8());
  const kraft::NodeId peer(in.i32());
  const std::string_view api = engine_channel::api_name(in.i16());
  const kraft::Duration timeout = std::chrono::milliseconds(in.i32());
  const Cause cause = reporting_ && timeout >= reporting_->give_up_after ? reporting_->expiry : Cause::kSocketTimeout;
  switch (notice) {
    case Notice::kAttemptTimedOut:
      report({.cause = cause, .api = api, .timeout = timeout, .controller = peer});
      [[fallthrough]];
    case Notice::kClosed:
      hang_ups_.push_back({.peer = peer, .channel = connection_, .waited = timeout});
      return lose_controller();
    case Notice::kExpired:
      has_expired_ = true;
      if (hang_ups_.empty()) report({.cause = cause, .api = api, .timeout = timeout});  // else it is reported already
      return;
    case Notice::kNoController: return report({.cause = Cause::kNoController, .api = api});
  }
  protocol_error(fmt::format("unknown channel notice {}", static_cast<int>(notice)));
}

void EngineChannel::report(kraft::node::RequestFailed failure) {
  if (reporting_) notices_.emplace_back(failure);
}

void EngineChannel::lose_controller() {
  in_flight_.reset();
  unsent_.reset();
  if (std::exchange(served_, false)) turned_to_.reset();
}

void EngineChannel::flush(kraft::CorrelationId& next_correlation_id, kraft::node::Effects& effects) {
  for (const kraft::node::HangUp& hang_up : std::exchange(hang_ups_, {})) effects.hang_ups.push_back(hang_up);
  for (kraft::node::Notice& notice : std::exchange(notices_, {})) effects.notices.push_back(std::move(notice));
  ENSURE(!unsent_ || in_flight_);
  if (!unsent_ || !in_flight_) return;
  in_flight_->correlation_id = next_correlation_id;
  effects.requests.push_back({.channel = connection_,
                              .rpc = {.from = self_,
                                      .to = in_flight_->to,
                                      .correlation_id = next_correlation_id,
                                      .body = std::move(*unsent_),
                                      .controller_id = std::nullopt}});
  unsent_.reset();
  next_correlation_id += 1;
}

bool EngineChannel::receive(const kraft::node::Rpc& response, FieldWriter& body) {
  if (!in_flight_ || in_flight_->correlation_id != response.correlation_id) return false;
  const InFlight answered = *in_flight_;
  in_flight_.reset();
  const bool is_controller = kraft::node::error_of(response.body) != kraft::Error::kNotController;
  if (is_controller && !std::exchange(served_, true) && reporting_) {
    notices_.emplace_back(kraft::node::ControllerFound{.controller_id = answered.to, .turned = turned_});
  }
  const kraft::protocol::Response encoded = visit(
      []<class Message>(const Message& message) -> kraft::protocol::Response {
        if constexpr (kraft::Request<Message>) {
          protocol_error("a response is a request");
        } else {
          return message;
        }
      },
      response.body);
  body.i32(answered.to.value());
  body.bytes(kraft::protocol::write_response(answered.header.correlation_id, encoded, answered.header.api_version));
  return true;
}

bool EngineChannel::disconnected(const kraft::node::Disconnected& connection, FieldWriter& body) {
  if (connection.channel != connection_ || !in_flight_ || in_flight_->to != connection.peer) {
    return false;
  }
  lose_controller();
  body.i32(connection.peer.value()).bytes({});
  return true;
}

}  // namespace kraftsim::external
