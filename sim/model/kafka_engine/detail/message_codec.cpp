// A snapshot's file and its value can differ in size, because only the file has endpoints. A chunk keeps its position
// in both, and the last chunk of one is the last chunk of the other.
#include "sim/model/kafka_engine/detail/message_codec.hpp"

#include <algorithm>
#include <utility>

#include "sim/model/kafka_engine/detail/addresses.hpp"
#include "sim/model/kafka_engine/session.hpp"

namespace kraftsim::external {
namespace message_conversion {

namespace raft = kraft::raft;
namespace wire = kraft::protocol;

/// The default request.timeout.ms of the admin client.
constexpr std::int32_t kAddVoterTimeoutMs = 30'000;

/// The end of a chunk in a copy of the snapshot that has another size.
std::int64_t chunk_end(std::int64_t end, std::int64_t size, std::int64_t other_size) {
  return end >= size ? other_size : std::min(end, other_size);
}

raft::Body request_body(const wire::Request& request) {
  if (auto received = kraft::node::from_request(request)) return std::move(received->body);
  if (holds_alternative<wire::ApiVersionsRequest>(request)) return raft::ApiVersionsRequest{};
  if (const auto* add = get_if<wire::AddRaftVoterRequest>(&request)) {
    return raft::AddRaftVoterRequest{.voter = {.id = add->voter_id, .directory_id = add->voter_directory_id},
                                     .ack_when_committed = add->ack_when_committed};
  }
  if (const auto* remove = get_if<wire::RemoveRaftVoterRequest>(&request)) {
    return raft::RemoveRaftVoterRequest{.voter = {.id = remove->voter_id, .directory_id = remove->voter_directory_id}};
  }
  protocol_error(std::string(wire::any(request).message->name) + " is not a request of a Raft client");
}

raft::ApiVersionsResponse kraft_versions(const wire::ApiVersionsResponse& response) {
  for (const auto& feature : response.supported_features) {
    if (feature.name == "kraft.version") return {{.min = feature.min_version, .max = feature.max_version}};
  }
  return {raft::KRaftVersionRange::none()};
}

/// A response that holds only an error code. The value always names a leader, even where the wire format does not.
raft::Body error_body(const raft::Body& asked, kraft::Error error, const ReplicaState& responder) {
  return visit(
      [&]<class Asked>(const Asked&) -> raft::Body {
        if constexpr (requires(typename Asked::Response body) { body.error; }) {
          typename Asked::Response body;
          body.error = error;
          body.leader = {.leader_id = responder.leader_id, .epoch = responder.epoch};
          return body;
        } else {
          protocol_error("a response does not match its request");
        }
      },
      asked);
}

std::optional<raft::Body> snapshot_chunk(const wire::FetchSnapshotResponse& response, const ReplicaState& responder) {
  if (response.topics.empty() || response.topics.front().partitions.empty()) return std::nullopt;
  const auto& chunk = response.topics.front().partitions.front();
  raft::FetchSnapshotResponse body{.error = chunk.error_code, .leader = {.epoch = chunk.current_leader.leader_epoch}};
  if (chunk.current_leader.leader_id >= kraft::NodeId(0)) body.leader.leader_id = chunk.current_leader.leader_id;
  if (body.error != kraft::Error::kNone) return body;

  const raft::OffsetAndEpoch id{.offset = chunk.snapshot_id.end_offset, .epoch = chunk.snapshot_id.epoch};
  const auto& snapshots = responder.storage.snapshots;
  const auto found = std::ranges::find(snapshots, id, [](const auto& snapshot) { return raft::id_of(*snapshot); });
  if (found == snapshots.end()) protocol_error("it sent the snapshot " + line(id) + ", which it has not written");
  body.snapshot = *found;
  body.position = std::min(chunk.position, body.snapshot->size_bytes);
  const std::int64_t end = chunk.position + std::ssize(chunk.unaligned_records.bytes);
  body.bytes = chunk_end(end, chunk.size, body.snapshot->size_bytes) - body.position;
  return body;
}

}  // namespace message_conversion

WireRequest MessageCodec::decode_request(kraft::NodeId from, Connection to, ByteSpan bytes) {
  kraft::protocol::Reader in(bytes);
  auto [header, request] = kraft::protocol::read_request(in);
  if (in.error()) protocol_error("a request cannot be read: " + in.error()->what);
  WireRequest decoded{.message = {.from = from,
                                  .to = to.peer,
                                  .correlation_id = session_->originals().next_correlation_id(),
                                  .body = message_conversion::request_body(request),
                                  .as_bootstrap = to.bootstrap},
                      .header = std::move(header)};
  session_->originals().keep(decoded.message, bytes, decoded.header.api_version, &session_->link_of(from));
  return decoded;
}

kraft::raft::Body MessageCodec::decode_fetch(kraft::protocol::Response& response, const kraft::raft::Body& asked) {
  auto& records = get<kraft::protocol::FetchResponse>(response).responses.front().partitions.front().records;
  const Bytes bytes = records ? std::exchange(records->bytes, {}) : Bytes();
  std::optional<kraft::raft::Body> body = kraft::node::from_response(response, asked);
  if (!body) protocol_error("a Fetch response is not about the metadata log");
  get<kraft::raft::FetchResponse>(*body).batches = session_->records().decode_batches(bytes);
  return *std::move(body);
}

kraft::raft::Message MessageCodec::decode_response(const WireRequest& request, const ReplicaState& responder,
                                                   ByteSpan bytes) {
  namespace convert = message_conversion;
  namespace wire = kraft::protocol;
  wire::Reader in(bytes);
  wire::Response response = wire::read_response(in, request.header.api_key, request.header.api_version).second;
  if (in.error()) protocol_error("a response cannot be read: " + in.error()->what);

  const kraft::raft::Body& asked = request.message.body;
  std::optional<kraft::raft::Body> body;
  const auto* fetched = get_if<wire::FetchResponse>(&response);
  if (fetched != nullptr && !fetched->responses.empty() && !fetched->responses.front().partitions.empty()) {
    body = decode_fetch(response, asked);
  } else if (const auto* chunk = get_if<wire::FetchSnapshotResponse>(&response)) {
    body = convert::snapshot_chunk(*chunk, responder);
  } else if (const auto* versions = get_if<wire::ApiVersionsResponse>(&response)) {
    body = convert::kraft_versions(*versions);
  } else {
    body = kraft::node::from_response(response, asked);
  }
  if (!body) body = convert::error_body(asked, wire::first_error(wire::any(response)), responder);

  kraft::raft::Message message{.from = request.message.to,
                               .to = request.message.from,
                               .correlation_id = request.message.correlation_id,
                               .body = *std::move(body)};
  session_->originals().keep(message, bytes, request.header.api_version, &session_->link_of(message.from));
  return message;
}

void MessageCodec::add_addresses(const kraft::raft::Message& message) {
  const auto add = [&](kraft::NodeId node) {
    if (book_.nodes.contains(node)) return;
    const kraft::protocol::Endpoint endpoint = endpoint_of(node);
    book_.nodes[node] = {.host = endpoint.host, .port = endpoint.port};
  };
  visit(
      [&](const auto& body) {
        if constexpr (requires { body.leader; }) {
          if (body.leader.leader_id) add(*body.leader.leader_id);
        }
        if constexpr (requires { body.leader_id; }) add(body.leader_id);
        if constexpr (requires { body.voter; }) add(body.voter.id);
      },
      message.body);
}

Bytes MessageCodec::encode_request(WireRequest& request) {
  namespace wire = kraft::protocol;
  if (auto original = session_->originals().take(request.message)) {
    FieldReader header(original->bytes);
    request.header = {.api_key = header.i16(), .api_version = header.i16(), .correlation_id = header.i32()};
    return std::move(original->bytes);
  }
  add_addresses(request.message);
  wire::Request body = kraft::node::to_request(request.message, book_);
  if (auto* add = get_if<wire::AddRaftVoterRequest>(&body)) add->timeout_ms = message_conversion::kAddVoterTimeoutMs;
  if (auto* versions = get_if<wire::ApiVersionsRequest>(&body)) {
    versions->client_software_name = "kraftsim";  // ControllerApis rejects a request without these
    versions->client_software_version = "1";
  }
  request.header = {.api_key = wire::any(body).message->id,
                    .api_version = session_->version_of(body, request.message.to),
                    .correlation_id = static_cast<std::int32_t>(request.message.correlation_id.value())};
  return wire::write_request(request.header, body);
}

kraft::protocol::Response MessageCodec::with_contents(const kraft::raft::Message& response) {
  namespace wire = kraft::protocol;
  kraft::raft::Message bare = response;
  if (auto* fetched = get_if<kraft::raft::FetchResponse>(&bare.body)) {
    const kraft::records::BatchList batches = std::exchange(fetched->batches, {});
    wire::Response encoded = kraft::node::to_response(bare, book_);
    Bytes& records = get<wire::FetchResponse>(encoded).responses.front().partitions.front().records->bytes;
    for (const kraft::records::BatchRef& batch : batches) {
      const Bytes& bytes = session_->records().encode(batch);
      records.insert(records.end(), bytes.begin(), bytes.end());
    }
    return encoded;
  }
  auto* part = get_if<kraft::raft::FetchSnapshotResponse>(&bare.body);
  if (part == nullptr || part->snapshot == nullptr) return kraft::node::to_response(bare, book_);

  const kraft::records::SnapshotRef snapshot = std::exchange(part->snapshot, nullptr);
  const Bytes& file = session_->records().encode(snapshot);
  wire::Response encoded = kraft::node::to_response(bare, book_);
  auto& chunk = get<wire::FetchSnapshotResponse>(encoded).topics.front().partitions.front();
  chunk.snapshot_id = {.end_offset = snapshot->header.end_offset, .epoch = snapshot->header.epoch};
  chunk.size = std::ssize(file);
  chunk.position = std::min(part->position, chunk.size);
  const std::int64_t end =
      message_conversion::chunk_end(part->position + part->bytes, snapshot->size_bytes, chunk.size);
  chunk.unaligned_records.bytes.assign(file.begin() + chunk.position, file.begin() + end);
  return encoded;
}

Bytes MessageCodec::encode_response(const WireRequest& request, const kraft::raft::Message& response) {
  add_addresses(response);
  return kraft::protocol::write_response(request.header.correlation_id, with_contents(response),
                                         request.header.api_version);
}

}  // namespace kraftsim::external
