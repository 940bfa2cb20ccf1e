// The state of a process as it is visible from outside, and its changes.
// Measurements use these without the threads and queues of process.hpp.
#pragma once

#include <cstdint>

#include "sim/model/world/happening.hpp"

namespace kraftsim::world {

enum class ProcessState : std::uint8_t { kDown, kUp, kPaused };

/// A node's process has started or ended, stands still or runs again.
struct ProcessChange {
  Time at{};
  NodeId node;
  ProcessState state;
  /// All but kState leave the state at kDown, and are reported only if the node is supervised or starts take time.
  enum class Kind : std::uint8_t {
    kState,
    kLaunched,      // a start has begun
    kStartAborted,  // by a signal or a power loss
    kStartFailed,   // the disk cannot be read
  } kind = Kind::kState;
};

}  // namespace kraftsim::world
