// Happening: what the world tells whoever hosts the nodes, one at a time.
//
// The world does the physics (latency, queues, fsync, pauses); a host does the protocol. Each happening is one entry
// taken from the event queue and finds its thread free to deal with it *now*; what had to wait in the thread's queue is
// told when its turn comes.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "core/base/ids.hpp"
#include "core/base/time.hpp"
#include "core/base/variant.hpp"
#include "sim/model/world/event_id.hpp"
#include "sim/model/world/payload.hpp"

namespace kraftsim::world {

using engine::EventId;
using kraft::Duration;
using kraft::NodeId;
using kraft::Time;

/// A process may keep several connections to one peer; each is a channel of its own.
using Channel = std::uint8_t;
inline constexpr Channel kChannels = 20;

/// The threads of a process, by number. What each is for, its host knows. Each takes one thing at a time.
using ThreadNumber = std::uint8_t;
inline constexpr ThreadNumber kThreads = 7;

/// A thread of a node's process; a node alone means its first.
struct ThreadOf {
  NodeId node;
  ThreadNumber thread = 0;

  ThreadOf(NodeId of, ThreadNumber number = 0) : node(of), thread(number) {}
};

/// A message reached the thread that serves its channel.
struct Arrived {
  NodeId node;
  NodeId from;
  PayloadRef payload;
  Channel channel = 0;
  std::uint32_t generation = 0;  // which of the connections that the two had on that channel, one after another
  Time came{};                   // when the process got it, where it may have waited for the thread
};
/// The thread's timer (`World::set_timer`).
struct TimerFired {
  NodeId node;
  ThreadNumber thread = 0;
};
/// The write that the thread was blocked on is done (and durable, if it was synced).
struct WriteDone {
  NodeId node;
  ThreadNumber thread = 0;
};
/// A connection between the node and `peer` was reset, refused, or could not be made in time. `as_client`: it was the
/// node's own connection, on which it sends requests.
struct ConnectionLost {
  NodeId node;
  NodeId peer;
  bool as_client = true;
  Channel channel = 0;
  std::optional<Duration> timed_out{};  // the connection setup timeout, if it expired
  bool was_established = true;          // false: no request has been sent on it
};
/// Another thread of the process has left something for this one (`World::take_over`); the host knows what.
struct HandedOver {
  NodeId node;
  ThreadNumber thread = 0;
};
/// The process has been killed, or the machine has lost power, even if the process had ended before.
struct Crashed {
  NodeId node;
};
/// A new process starts on what the disk holds.
struct Started {
  NodeId node;
};
/// Something that the host scheduled for itself (`World::schedule`): workload, faults.
struct Due {
  std::uint32_t kind;
  std::uint64_t value;
};

using What = kraft::Variant<Arrived, TimerFired, WriteDone, ConnectionLost, HandedOver, Crashed, Started, Due>;

struct Happening {
  Time at{};
  EventId event = 0;
  What what;
};
[[nodiscard]] std::string line(const Happening& happening);

}  // namespace kraftsim::world
