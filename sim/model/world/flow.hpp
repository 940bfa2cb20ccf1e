// Flow: the timing of one direction of one generation of a connection.
// A new generation starts afresh, so a late message of an old one delays nothing.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstdint>

#include "core/base/time.hpp"
#include "sim/model/world/pipe.hpp"

namespace kraftsim::world {

/// A receiver that expects to reply waits this long for data to carry its acknowledgement.
inline constexpr kraft::Duration kAcknowledgementDelay = std::chrono::milliseconds(40);

/// Whatever is sent in a flow arrives in order.
struct Flow {
  std::uint32_t generation = 0;
  bool has_transfer = false;  // new messages must go through its Transfer
  kraft::Time last_arrival{};
  kraft::Duration latency{};
  kraft::Time latency_changes_at{};
  kraft::Duration acknowledgement_wait{};  // the part of the sender's smoothed round trip that the receiver adds
  Pipe window{};                           // the round trips that the socket buffers impose on large messages

  /// The receiver sends data of its own. If it replies quickly, the replies carry its acknowledgements.
  void note_reply(kraft::Time departs) {
    const kraft::Duration wait = departs - last_arrival;
    const bool is_quick = wait > kraft::Duration{} && wait < kAcknowledgementDelay;
    acknowledgement_wait += ((is_quick ? wait : kraft::Duration{}) - acknowledgement_wait) / 8;
  }

  /// The arrival time of a message that would arrive at `earliest` if it were alone. Messages are a nanosecond apart,
  /// so that order within a connection survives a shuffling of ties.
  kraft::Time arrive_in_order(kraft::Time earliest) {
    last_arrival = std::max(earliest, last_arrival + kraft::Duration(1));
    return last_arrival;
  }
};

}  // namespace kraftsim::world
