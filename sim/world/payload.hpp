// Payload: what a message carries, opaque to the world. Immutable and shared: by the event that will deliver it, by a
// retransmission, by the copies of a forked world.
#pragma once

#include <cstdint>
#include <string>

#include "core/base/shared.hpp"
#include "core/base/time.hpp"

namespace kraftsim::world {

/// The bytes of a message that stands for a part of a continuous stream.
struct Stream {
  std::int64_t bytes = 0;
  kraft::Duration spread{};          // the time in which they were really sent, before the message (see Pipe)
  std::int64_t window = 0;           // the most unacknowledged bytes; 0: the operating system sizes the buffers
  kraft::Duration thread_latency{};  // the part of a link's latency that is not in TCP's round trip
};

class Payload : public kraft::Shared<Payload> {
 public:
  virtual ~Payload() = default;
  /// One line in the project's notation.
  [[nodiscard]] virtual std::string text() const = 0;
  /// Bytes on the wire.
  [[nodiscard]] virtual std::int64_t size_bytes() const = 0;
  /// A fingerprint of the content, for the run's digest. Values only, no addresses.
  [[nodiscard]] virtual std::uint64_t fingerprint() const = 0;
  [[nodiscard]] bool is_stream() const { return is_stream_; }
  [[nodiscard]] virtual Stream stream() const { return {.bytes = size_bytes()}; }

 protected:
  bool is_stream_ = false;
};
using PayloadRef = kraft::Ref<Payload>;

}  // namespace kraftsim::world
