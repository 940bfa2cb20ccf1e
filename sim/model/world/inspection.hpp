// What a search can see of a world between two events. Reading it changes nothing, and a run never pays for it.
// A version is a hash that changes whenever its subject does.
#pragma once

#include <cstdint>

#include "sim/model/world/happening.hpp"

namespace kraftsim::world {

/// A message that its sender has produced, and that has not arrived yet. It leaves the sender's machine at `departs`.
struct MessageInFlight {
  EventId id = 0;  // of its delivery, so a later message has a higher one
  NodeId from;
  NodeId to;
  Time departs{};
  Time arrives{};
  std::uint64_t fingerprint = 0;  // of its content
};

struct ConnectionVersion {
  NodeId client;
  NodeId server;
  std::uint64_t version = 0;
};

}  // namespace kraftsim::world
