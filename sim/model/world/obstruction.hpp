// Obstruction: the world's note that it dropped or delayed a message, a disk completion or a thread.
// It names the state that acted. The recorder resolves that state to the fault that set it.
#pragma once

#include <chrono>
#include <cstdint>

#include "sim/model/world/happening.hpp"

namespace kraftsim::world {

/// The states through which a fault acts.
enum class Mechanism : std::uint8_t {
  kNone,
  kDown,        // the process or its machine
  kPause,       // of the process
  kCut,         // of one direction of a link
  kLinkDamage,  // packet loss, latency or a bandwidth limit
  kDnsFailure,
  kOldAddress,  // the node has another address since its restart
  kSlowCpu,
  kSlowDisk,
  kDiskStall,
  kDiskError,
  kLogDirFailure,
  kClock,
};

/// Shorter delays are not noted.
inline constexpr Duration kShortestObstruction = std::chrono::milliseconds(1);

struct Obstruction {
  Mechanism mechanism{};
  NodeId node{};    // whose state acted; of a link, the sender
  NodeId peer{-1};  // the other end of the connection; -1 if a thread or a disk was obstructed
  Channel channel = 0;
  Time from{};               // when it would have happened
  Time to{};                 // when it happens, or is next attempted
  bool is_delay = false;     // it is only slower, and needs no further attempt
  std::uint32_t damage = 0;  // the DamageId of kLinkDamage
};

}  // namespace kraftsim::world
