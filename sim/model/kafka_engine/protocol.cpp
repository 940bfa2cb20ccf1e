// The encodings of the protocol's compound fields.
#include "sim/model/kafka_engine/protocol.hpp"

#include <limits>
#include <span>

#include "sim/model/kafka_engine/error.hpp"

namespace kraftsim::external {

void protocol_error(const std::string& what) {
  throw EngineError(EngineError::Kind::kFailed, "the engine broke the protocol: " + what);
}

FieldWriter& FieldWriter::raw(ByteSpan value) {
  out_.put(value);
  return *this;
}

FieldWriter& FieldWriter::bytes(ByteSpan value) { return count(value.size()).raw(value); }

FieldWriter& FieldWriter::string(std::string_view value) { return bytes(std::as_bytes(std::span(value))); }

FieldWriter& FieldWriter::uuid(const kraft::Uuid& value) { return number(value.high).number(value.low); }

FieldWriter& FieldWriter::time(kraft::Time value) {
  return i64(value == kraft::kNever ? std::numeric_limits<std::int64_t>::max() : kraft::nanos(value + kClockOffset));
}

FieldWriter& FieldWriter::position(const kraft::raft::OffsetAndEpoch& value) {
  return i64(value.offset.value()).i32(value.epoch.value());
}

FieldWriter& FieldWriter::quorum_state(const kraft::raft::QuorumStateData& value) {
  const kraft::raft::ReplicaKey vote = value.voted_key.value_or(kraft::raft::ReplicaKey{.id = kraft::NodeId(-1)});
  i32(value.leader_epoch.value()).i32(value.leader_id.value_or(kraft::NodeId(-1)).value());
  return i32(vote.id.value()).uuid(vote.directory_id);
}

void FieldReader::check() const {
  if (in_.error()) protocol_error("a response ends in the middle of a field");
}

ByteSpan FieldReader::bytes() {
  const ByteSpan value = in_.take(static_cast<std::uint32_t>(i32()));
  check();
  return value;
}

std::string FieldReader::string() {
  std::string value = in_.text(static_cast<std::uint32_t>(i32()));
  check();
  return value;
}

kraft::Uuid FieldReader::uuid() { return {.high = number<std::uint64_t>(), .low = number<std::uint64_t>()}; }

kraft::Time FieldReader::time() {
  const std::int64_t value = i64();
  if (value < 0) protocol_error("a time is negative");
  return value == std::numeric_limits<std::int64_t>::max() ? kraft::kNever : kraft::at_nanos(value) - kClockOffset;
}

std::optional<kraft::NodeId> FieldReader::node() {
  const std::int32_t id = i32();
  return id < 0 ? std::nullopt : std::optional(kraft::NodeId(id));
}

kraft::raft::OffsetAndEpoch FieldReader::position() {
  return {.offset = kraft::Offset(i64()), .epoch = kraft::Epoch(i32())};
}

kraft::raft::QuorumStateData FieldReader::quorum_state() {
  kraft::raft::QuorumStateData state{.leader_epoch = kraft::Epoch(i32()), .leader_id = node()};
  const std::optional<kraft::NodeId> voted = node();
  const kraft::Uuid directory = uuid();
  if (voted) state.voted_key = {.id = *voted, .directory_id = directory};
  return state;
}

}  // namespace kraftsim::external
