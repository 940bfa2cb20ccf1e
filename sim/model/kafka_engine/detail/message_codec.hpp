// Converts the Raft messages of one external node between Kafka's wire format and the simulator's values.
// It builds on core/node/raft_wire.hpp, and adds records, snapshot chunks and the requests that change the voter set.
#pragma once

#include <string>

#include "core/node/raft_wire.hpp"
#include "sim/model/kafka_engine/node.hpp"
#include "sim/model/kafka_engine/protocol.hpp"

namespace kraftsim::external {

/// A request with the header that it has on the wire, which its response needs.
struct WireRequest {
  kraft::raft::Message message{};
  kraft::protocol::RequestHeader header{};
};

class MessageCodec {
 public:
  /// `session` must outlive the codec.
  MessageCodec(Session& session, const std::string& cluster_id) : session_(&session), book_{.cluster_id = cluster_id} {}

  // ---- from the engine ----
  [[nodiscard]] WireRequest decode_request(kraft::NodeId from, Connection to, ByteSpan bytes);
  [[nodiscard]] kraft::raft::Message decode_response(const WireRequest& request, const ReplicaState& responder,
                                                     ByteSpan bytes);

  // ---- to the engine ----
  /// Fills in the header of `request`.
  [[nodiscard]] Bytes encode_request(WireRequest& request);
  /// For the response of a native node.
  [[nodiscard]] Bytes encode_response(const WireRequest& request, const kraft::raft::Message& response);

 private:
  void add_addresses(const kraft::raft::Message& message);
  [[nodiscard]] kraft::raft::Body decode_fetch(kraft::protocol::Response& response, const kraft::raft::Body& asked);
  [[nodiscard]] kraft::protocol::Response with_contents(const kraft::raft::Message& response);

  Session* session_;
  kraft::node::AddressBook book_;
};

}  // namespace kraftsim::external
