// Payload: what a message carries, opaque to the world. Immutable and shared: by the event that will deliver it, by a
// retransmission, by the copies of a forked world.
#pragma once

#include <cstdint>
#include <string>

#include "core/base/shared.hpp"
#include "core/base/time.hpp"

namespace kraftsim::world {

/// The payload of a TCP segment on Ethernet, with timestamps.
inline constexpr std::int64_t kSegmentBytes = 1448;
/// The IPv4 and TCP headers of each segment and acknowledgement. A link's bandwidth counts IP packets.
inline constexpr std::int64_t kPacketHeaderBytes = 52;

[[nodiscard]] constexpr std::int64_t segments_for(std::int64_t bytes) {
  return (bytes + kSegmentBytes - 1) / kSegmentBytes;
}

/// The bytes of a message that stands for a part of a continuous stream.
struct Stream {
  std::int64_t bytes = 0;
  kraft::Duration spread{};          // the time in which they were really sent, before the message (see Pipe)
  std::int64_t window = 0;           // the most unacknowledged bytes; 0: the operating system sizes the buffers
  kraft::Duration thread_latency{};  // the part of a link's latency that is not in TCP's round trip
  std::int64_t extra_segments = 0;   // because the sender writes the bytes in parts, and each part ends a segment
  std::int64_t weight = 1;           // on a link (see Pipe)

  [[nodiscard]] std::int64_t segments() const { return segments_for(bytes) + extra_segments; }
  [[nodiscard]] std::int64_t wire_bytes() const { return bytes + segments() * kPacketHeaderBytes; }
  /// In the opposite direction. Every second segment is acknowledged, and a reply acknowledges the last.
  [[nodiscard]] std::int64_t acknowledgement_bytes() const {
    return bytes == 0 ? 0 : (segments() - 1) * kPacketHeaderBytes / 2;
  }
};

class Payload : public kraft::Shared<Payload> {
 public:
  virtual ~Payload() = default;
  /// One line in the project's notation.
  [[nodiscard]] virtual std::string text() const = 0;
  /// The bytes that the sender writes to its socket.
  [[nodiscard]] virtual std::int64_t size_bytes() const = 0;
  /// A fingerprint of the content, for the run's digest. Values only, no addresses.
  [[nodiscard]] virtual std::uint64_t fingerprint() const = 0;
  [[nodiscard]] bool is_stream() const { return is_stream_; }
  [[nodiscard]] virtual Stream stream() const { return {.bytes = size_bytes()}; }
  /// The message measures its connection, and stands for nothing that a real process sends on top of the others.
  [[nodiscard]] bool only_observes() const { return only_observes_; }

 protected:
  bool is_stream_ = false;
  bool only_observes_ = false;
};
using PayloadRef = kraft::Ref<Payload>;

}  // namespace kraftsim::world
