// Event: what lies in the world's event queue, as tagged data.
//
// A variant of small aggregates: copying the queue copies the future. Connections are named by their index in the
// Network and by a generation, nodes by id and, where it matters, by boot: an event that outlives its connection or its
// process finds another number there and does nothing.
#pragma once

#include <cstdint>

#include "core/base/ids.hpp"
#include "core/base/time.hpp"
#include "core/base/variant.hpp"
#include "sim/model/world/happening.hpp"
#include "sim/model/world/payload.hpp"

namespace kraftsim::world {

using kraft::Duration;
using kraft::NodeId;
using kraft::Time;

/// Of a connection; also the index of what there is one of per direction.
enum class Direction : std::uint8_t { kToServer, kToClient };
[[nodiscard]] constexpr Direction reverse(Direction direction) {
  return direction == Direction::kToServer ? Direction::kToClient : Direction::kToServer;
}

/// One incarnation of a connection.
struct ConnectionRef {
  std::uint32_t index = 0;
  std::uint32_t generation = 0;
};

/// What a cancelled event leaves behind.
struct Nothing {};
/// A message is at the receiver's network card, unless the sender crashed before `departs`.
struct Deliver {
  ConnectionRef connection;
  Direction direction{};
  bool duplicate = false;  // the network made a copy
  bool arrived = false;    // through a Transfer, so the network can no longer lose it
  std::uint32_t boot = 0;  // the sender's
  Time departs{};
  PayloadRef payload;
};
/// The SYN-ACK of an attempt to connect is due at the client.
struct Handshake {
  ConnectionRef connection;
  Time sent{};
  Duration retry_after{};
  Time deadline{};
  std::uint32_t retransmissions = 0;
};
/// The client has negotiated what it needs; requests can go.
struct ConnectDone {
  ConnectionRef connection;
};
struct ConnectTimedOut {
  ConnectionRef connection;
};
/// Requests were made while no attempt to connect was permitted.
struct BackoffEnd {
  ConnectionRef connection;
};
/// One end of a connection learns that the other is gone: a FIN or a RST, travelling in `direction`.
struct Reset {
  ConnectionRef connection;
  Direction direction{};
  enum class Kind : std::uint8_t {
    kReset,        // it is not retransmitted
    kFin,          // it is retransmitted as data are
    kReceivedFin,  // it has arrived through a Transfer
  } kind{};
  Time departs{};
};
/// The timer of a Transfer.
struct Retransmit {
  ConnectionRef connection;
  Direction direction{};
};
/// The thread can deal with what waits.
struct CpuFree {
  NodeId node;
  std::uint32_t boot = 0;
  ThreadNumber thread = 0;
};
struct TimerDue {
  NodeId node;
  ThreadNumber thread = 0;
};
struct WriteCompleted {
  NodeId node;
  std::uint32_t boot = 0;
  ThreadNumber thread = 0;
};
/// Another thread of the process is done with something for this one.
struct HandOverDue {
  NodeId node;
  std::uint32_t boot = 0;
  ThreadNumber thread = 0;
};
struct PauseEnd {
  NodeId node;
};
struct CrashDue {
  NodeId node;
};
struct StartDue {
  NodeId node;
};
/// Scheduled by a host.
struct HostDue {
  std::uint32_t kind = 0;
  std::uint64_t value = 0;
};
/// A flight of a Transfer is at the receiver's network card.
struct Segments {
  ConnectionRef connection;
  Direction direction{};
  std::uint32_t transfer = 0;
  std::uint32_t first = 0;
  std::uint32_t count = 0;
  std::uint32_t transmission = 0;
  Time sent{};
};
/// The acknowledgements of a flight, which travel in `direction`, against their Transfer.
struct Acknowledgement {
  ConnectionRef connection;
  Direction direction{};
  bool is_delayed = false;
  std::uint32_t transfer = 0;
  std::uint32_t packets = 0;  // one of them suffices
  Time as_of{};
};

using Event = kraft::Variant<Nothing, Deliver, Handshake, ConnectDone, ConnectTimedOut, BackoffEnd, Reset, Retransmit,
                             CpuFree, TimerDue, WriteCompleted, HandOverDue, PauseEnd, CrashDue, StartDue, HostDue,
                             Segments, Acknowledgement>;

}  // namespace kraftsim::world
