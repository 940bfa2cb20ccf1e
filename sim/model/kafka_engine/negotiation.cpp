// Kafka's own serialization decides whether an older version can express a request: it throws for a field that the
// version lacks, unless the field is ignorable or has its default value.
#include "sim/model/kafka_engine/negotiation.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <concepts>

#include "sim/model/kafka_engine/session.hpp"

namespace kraftsim::external {
namespace negotiation {
namespace {

using kraft::protocol::Version;

kraft::raft::Body unsupported_version(const kraft::raft::Body& request) {
  return visit(
      []<class Request>(const Request& asked) -> kraft::raft::Body {
        if constexpr (requires(typename Request::Response body) { body.error; }) {
          typename Request::Response response{};
          response.error = kraft::Error::kUnsupportedVersion;
          if constexpr (std::same_as<Request, kraft::raft::VoteRequest>) response.pre_vote = asked.pre_vote;
          return response;
        } else {
          protocol_error("two releases have no common version of ApiVersions");
        }
      },
      request);
}

/// Empty if the version cannot express the request.
Bytes converted(const OriginalMessages::Original& request, Version version) {
  EngineLink& writer = *request.writer;
  if (!writer.negotiates()) {
    throw EngineError(
        EngineError::Kind::kUnsupported,
        fmt::format("the engine of Kafka {} cannot send requests to an older release", writer.build().release));
  }
  FieldWriter body;
  body.i16(version).bytes(request.bytes);
  const auto effects = writer.exchange(Operation::kConvert, LogLevel::kOff, kraft::NodeId(-1), kraft::Time{}, body);
  if (effects.size() != 1 || effects.front().kind != EffectKind::kConverted)
    protocol_error("it did not answer Convert");
  const ByteSpan bytes = FieldReader(effects.front().body).bytes();
  return {bytes.begin(), bytes.end()};
}

}  // namespace
}  // namespace negotiation

std::optional<kraft::raft::Body> negotiate_version(Session& session, const kraft::raft::Message& request) {
  if (!is_request(request)) return std::nullopt;
  std::optional<OriginalMessages::Original> original = session.originals().take(request);
  if (!original) return std::nullopt;
  const auto theirs = session.link_of(request.to).versions_of(FieldReader(original->bytes).i16());
  if (!theirs || original->version < theirs->first) return negotiation::unsupported_version(request.body);
  const kraft::protocol::Version version = std::min(original->version, theirs->last);
  if (version < original->version) original->bytes = negotiation::converted(*original, version);
  if (original->bytes.empty()) return negotiation::unsupported_version(request.body);
  session.originals().keep(request, original->bytes, version, original->writer);
  return std::nullopt;
}

void note_unsupported_version(Session& session, const kraft::raft::Message& response) {
  session.originals().keep(response, {}, OriginalMessages::kNoVersion, nullptr);
}

}  // namespace kraftsim::external
