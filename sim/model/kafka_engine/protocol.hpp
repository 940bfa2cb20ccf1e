// The frames of the engine protocol, which docs/engine_protocol.md specifies.
// This file has the codes and the field encodings. The adapters know the fields of each operation and effect.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "core/base/ids.hpp"
#include "core/base/time.hpp"
#include "core/protocol/codec.hpp"
#include "core/raft/types.hpp"

namespace kraftsim::external {

using kraft::protocol::Bytes;
using kraft::protocol::ByteSpan;

inline constexpr std::int16_t kProtocolVersion = 1;

enum class Operation : std::uint8_t {
  kHello = 1,
  kStart = 2,
  kPoll = 3,
  kRequest = 4,
  kResponse = 5,
  kRequestFailed = 6,
  kAppend = 7,
  kResign = 8,
  kShutdown = 9,
  kCreateSnapshot = 10,
  kControllerRequest = 11,
  kControllerPoll = 12,
  kBrokerStart = 13,
  kBrokerEvent = 14,
  kReseed = 15,
  kConvert = 16,
  kVersionedResponse = 17,
  kChannelEvent = 18,
  kReplicationStart = 19,
  kReplicationEvent = 20,
  kReplicationStop = 21,
  kGenerate = 22,
};

enum class EffectKind : std::uint8_t {
  kHello = 1,
  kSendRequest = 2,
  kSendResponse = 3,
  kAppendBatch = 4,
  kTruncateLog = 5,
  kWriteSnapshot = 6,
  kTrimLog = 7,
  kResetLog = 8,
  kWriteQuorumState = 9,
  kSync = 10,
  kRole = 11,
  kVoters = 12,
  kRaftState = 13,
  kAppendRefused = 14,
  kLog = 15,
  kFault = 16,
  kControllerAppend = 17,
  kControllerState = 18,
  kDeltaStart = 19,
  kExpiredTimers = 20,
  kBrokerRequest = 21,
  kBrokerState = 22,
  kChannelRequest = 23,
  kChannelNotice = 24,
  kConverted = 25,
  kIgnoredSetting = 26,
  kFinding = 27,
  kInputs = 28,
  kGenerated = 29,
  kTopicDirectory = 30,
  kReplica = 31,
  kAppended = 32,
  kClientResponse = 33,
  kPeerRequest = 34,
  kPeerResponse = 35,
  kFetchProblem = 36,
  kReplicationState = 37,
};

/// `body` points into the response, and is valid until the next exchange.
struct Effect {
  EffectKind kind{};
  ByteSpan body{};
};

/// Engines see a node's clock plus this offset, because Kafka gives timestamps up to 0 special meanings.
inline constexpr kraft::Duration kClockOffset = std::chrono::seconds(1'700'000'000);

class FieldWriter {
 public:
  FieldWriter& i8(std::int8_t value) { return number(value); }
  FieldWriter& i16(std::int16_t value) { return number(value); }
  FieldWriter& i32(std::int32_t value) { return number(value); }
  FieldWriter& i64(std::int64_t value) { return number(value); }
  FieldWriter& boolean(bool value) { return i8(value ? 1 : 0); }
  /// The length of an array, whose elements follow.
  FieldWriter& count(std::size_t value) { return i32(static_cast<std::int32_t>(value)); }
  FieldWriter& bytes(ByteSpan value);
  FieldWriter& string(std::string_view value);
  FieldWriter& uuid(const kraft::Uuid& value);
  FieldWriter& time(kraft::Time value);
  FieldWriter& position(const kraft::raft::OffsetAndEpoch& value);
  FieldWriter& quorum_state(const kraft::raft::QuorumStateData& value);
  /// Without a length.
  FieldWriter& raw(ByteSpan value);

  [[nodiscard]] Bytes take() { return out_.take(); }

 private:
  template <class T> FieldWriter& number(T value) {
    out_.number(value);
    return *this;
  }

  kraft::protocol::Writer out_;
};

/// Every function throws EngineError if the field is incomplete.
class FieldReader {
 public:
  explicit FieldReader(ByteSpan bytes) : in_(bytes) {}

  std::int8_t i8() { return number<std::int8_t>(); }
  std::int16_t i16() { return number<std::int16_t>(); }
  std::int32_t i32() { return number<std::int32_t>(); }
  std::int64_t i64() { return number<std::int64_t>(); }
  bool boolean() { return i8() != 0; }
  ByteSpan bytes();
  std::string string();
  kraft::Uuid uuid();
  kraft::Time time();
  /// None for -1.
  std::optional<kraft::NodeId> node();
  kraft::raft::OffsetAndEpoch position();
  kraft::raft::QuorumStateData quorum_state();

  [[nodiscard]] bool at_end() const { return in_.left() == 0; }

 private:
  template <class T> T number() {
    const T value = in_.number<T>();
    check();
    return value;
  }
  void check() const;

  kraft::protocol::Reader in_;
};

/// Throws the EngineError for a response that breaks the protocol.
[[noreturn]] void protocol_error(const std::string& what);

}  // namespace kraftsim::external
