// The bytes of the Raft messages that are on their way from one external node to another.
//
// The simulated network carries values, which lack fields that only Kafka uses, such as endpoints. The receiver gets
// the sender's bytes from here, so only a message from a native node is encoded from its value.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <tuple>
#include <utility>

#include "core/raft/message.hpp"
#include "sim/model/kafka_engine/protocol.hpp"

namespace kraftsim::external {

class EngineLink;

class OriginalMessages {
 public:
  /// The version of a response that stands for the sender's failure to find a common version. It has no bytes.
  static constexpr kraft::protocol::Version kNoVersion = -1;

  struct Original {
    Bytes bytes{};
    kraft::protocol::Version version = kNoVersion;
    EngineLink* writer = nullptr;  // the sender may have restarted with another release since
  };

  void note_external(kraft::NodeId node) { external_.insert(node); }

  void keep(const kraft::raft::Message& message, ByteSpan bytes, kraft::protocol::Version version, EngineLink* writer) {
    if (!external_.contains(message.to)) return;
    bytes_[key_of(message)] = {.bytes = Bytes(bytes.begin(), bytes.end()), .version = version, .writer = writer};
  }

  /// None if the bytes were not kept, or have been taken.
  std::optional<Original> take(const kraft::raft::Message& message) {
    auto entry = bytes_.extract(key_of(message));
    return entry ? std::optional(std::move(entry.mapped())) : std::nullopt;
  }

  /// Unique in the run, so that the requests of a restarted node cannot be confused with its earlier ones.
  [[nodiscard]] kraft::CorrelationId next_correlation_id() { return kraft::CorrelationId(++last_correlation_id_); }

 private:
  using Key = std::tuple<kraft::NodeId, kraft::NodeId, kraft::CorrelationId, bool>;
  [[nodiscard]] static Key key_of(const kraft::raft::Message& message) {
    return {message.from, message.to, message.correlation_id, is_request(message)};
  }

  std::map<Key, Original> bytes_;
  std::set<kraft::NodeId> external_;
  std::int64_t last_correlation_id_ = 0;
};

}  // namespace kraftsim::external
