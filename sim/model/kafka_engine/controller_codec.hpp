// Converts controller requests and responses between the simulator's values and Kafka's wire format.
// Simulated brokers and clients omit fields that the native controller ignores. Kafka requires them, so they are added.
#pragma once

#include <cstdint>
#include <string>

#include "core/node/message.hpp"
#include "core/protocol/rpcs.hpp"
#include "sim/model/kafka_engine/protocol.hpp"

namespace kraftsim::external {

/// The request as a real broker or admin client would send it. `body` must be a request.
[[nodiscard]] kraft::protocol::Request to_kafka_request(kraft::node::Body&& body, const std::string& cluster_id);

/// Throws EngineError if the bytes are not a response of this API and version.
[[nodiscard]] kraft::node::Body read_controller_response(ByteSpan bytes, std::int16_t api_key,
                                                         kraft::protocol::Version version);

/// Reads the `[bytes]` records of the effect ControllerAppend.
[[nodiscard]] kraft::records::MetadataRecords read_appended_records(FieldReader& in);
/// The request with the fields that `to_kafka_request` completes, except the cluster ID.
[[nodiscard]] kraft::node::Body as_sent_to_kafka(kraft::node::Body body);

}  // namespace kraftsim::external
