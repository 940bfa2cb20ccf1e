// The requests of simulated clients as events of the engine protocol, and the engine's responses to them.
// The engine translates them to and from Kafka's messages.
#pragma once

#include <cstdint>
#include <string_view>

#include "sim/model/data/message.hpp"
#include "sim/model/kafka_engine/protocol.hpp"

namespace kraftsim::kraft_host {

/// The codes of the operation ReplicationEvent.
enum class ReplicationEvent : std::uint8_t {
  kPoll,
  kPublish,
  kProduce,
  kConsume,
  kMetadata,
  kPeerRequest,
  kPeerResponse,
  kControllerResponse,
  kAdminister,
};

[[nodiscard]] external::FieldWriter begin_event(ReplicationEvent event);

/// `request` is a Produce, Fetch or Metadata request, or a fetcher's. `rack` is the client's client.rack.
[[nodiscard]] external::FieldWriter request_event(std::int64_t token, const data::Body& request, std::string_view rack);

/// Reads the fields of ClientResponse that follow the token.
[[nodiscard]] data::Body read_client_response(const data::Body& request, external::FieldReader& in);

}  // namespace kraftsim::kraft_host
