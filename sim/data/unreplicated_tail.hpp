// The records that a leader acknowledges with acks=1 between two sampled writes, and that no follower fetches in time.
//
// A sampled write always finds a Fetch request waiting, so it leaves for the followers with its acknowledgement. At a
// steady rate, batches also arrive while the previous Fetch response is still on its way. They are acknowledged at once
// and wait for the next request, so they are lost if the leader is replaced at that moment.
#pragma once

#include <algorithm>
#include <cstdint>

#include "core/base/rng.hpp"
#include "core/base/time.hpp"

namespace kraftsim::data {

/// The real batches that the producers of an entry together send to one partition. Both members are positive.
struct BatchStream {
  kraft::Duration interval{};
  std::int64_t records = 0;  // in each
};

/// Draws their number at a random moment. `fetch_cycle` is the time from a Fetch response to the next request.
[[nodiscard]] inline std::int64_t draw_unreplicated_records(const BatchStream& batches, kraft::Duration fetch_cycle,
                                                            kraft::Rng& rng) {
  const bool follower_is_busy = rng.between({}, batches.interval) < fetch_cycle;
  const kraft::Duration since_response = rng.between({}, fetch_cycle);
  const kraft::Duration phase = rng.between({}, batches.interval);
  return follower_is_busy ? (since_response + phase) / batches.interval * batches.records : 0;
}

}  // namespace kraftsim::data
