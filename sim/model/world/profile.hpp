// The numbers of the physical world: how long wires, disks and connections take. A scenario states them, or names a
// profile that does, with its source. No protocol times here.
#pragma once

#include <array>
#include <cstdint>

#include "core/base/time.hpp"
#include "sim/model/world/quantiles.hpp"
#include "sim/model/world/backoff.hpp"
#include "sim/model/world/happening.hpp"
#include "sim/model/world/name_service.hpp"

namespace kraftsim::world {

using engine::Quantiles;
using kraft::Duration;

/// How long `bytes` take at a rate, where 0 means that nothing limits it.
[[nodiscard]] constexpr Duration transfer_time(std::int64_t bytes, std::int64_t bytes_per_s) {
  if (bytes_per_s == 0) return Duration::zero();
  __extension__ using Wide = __int128;
  return Duration(static_cast<std::int64_t>(Wide{bytes} * 1'000'000'000 / bytes_per_s));
}

/// One direction of a link between two nodes.
struct LinkProfile {
  Quantiles latency{std::chrono::microseconds(250)};  // one way, per message
  std::int64_t bandwidth_bytes_per_s = 0;             // 0: no limit; messages queue behind each other otherwise
  std::uint32_t loss_millionths = 0;                  // of segments; TCP turns a loss into a retransmission delay
  friend bool operator==(const LinkProfile&, const LinkProfile&) = default;
};

/// What a fault does to one direction of a link, on top of the link's own numbers; several add up.
struct LinkDamage {
  Quantiles latency{};                     // extra, one way
  std::int64_t bandwidth_bytes_per_s = 0;  // 0: no limit but the link's own
  std::uint32_t loss_millionths = 0;       // of segments, SYNs included
  std::uint32_t duplicate_millionths = 0;  // of segments: the receiver's TCP drops the copy
  std::uint32_t reorder_millionths = 0;    // of segments: overtaken by later ones, for which TCP makes those wait
  Quantiles connect{};                     // extra, until an attempt to connect is answered
  bool unreachable = false;                // attempts to connect get no answer, connections that stand live on
  friend bool operator==(const LinkDamage&, const LinkDamage&) = default;
};

/// Names a damage among those of its link.
using DamageId = std::uint32_t;

/// One direction of a link together with its damages.
struct LinkCondition {
  Duration latency{};                      // the median
  std::int64_t bandwidth_bytes_per_s = 0;  // 0: no limit
  std::uint32_t loss_millionths = 0;
  bool unreachable = false;
  Duration tail_latency{};  // the 99.9th percentile
};

/// What each Kafka process can configure for its connections.
struct ConnectionLimits {
  Backoff setup_timeout{std::chrono::seconds(10), std::chrono::seconds(30)};  // socket.connection.setup.timeout.*
  Duration max_idle = std::chrono::minutes(10);                               // connections.max.idle.ms
  friend bool operator==(const ConnectionLimits&, const ConnectionLimits&) = default;
};

/// How the client of one channel treats its connections.
struct ChannelPolicy {
  bool is_kafka = true;    // false: no negotiation, and no ConnectionLimits apply
  bool negotiates = true;  // with ApiVersions, before the first request
  Backoff reconnect{};     // before an attempt after a failure
  bool fails_in_backoff = false;     // a request during the backoff fails when that ends; otherwise it waits
  bool setup_timeout_grows = false;  // with each failed attempt
  Duration connect_timeout{};        // unless `is_kafka`
  Duration max_idle = Duration::max();  // of the client, in addition to the limits of both processes
  bool serves_replaced = false;  // the server still reads a connection after the client has opened the next
  friend bool operator==(const ChannelPolicy&, const ChannelPolicy&) = default;
};

/// TCP and what Kafka does on top of a fresh connection.
struct ConnectionProfile {
  bool handshake = true;  // false: connections stand ready, as the Raft papers' simulators have it
  Quantiles negotiation;  // ApiVersions and SASL after the handshake, in addition to the link's round trip
  ConnectionLimits limits{};     // of the processes that have none of their own
  std::array<ChannelPolicy, kChannels> channels{};
  // The round trip is added to it. Linux's minimum is 200 ms, and its timer fires two ticks of 4 ms later.
  Duration retransmission_timeout = std::chrono::milliseconds(208);
  Duration retransmission_timeout_max = std::chrono::seconds(120);
  Duration syn_retransmission_timeout = std::chrono::seconds(1);  // while connecting (RFC 6298 §2.1)
  std::uint32_t syn_linear_timeouts = 4;  // further SYNs at that interval before it doubles (Linux 6.5)
  Duration close_after_kill{};  // the kernel frees the memory of a killed process before it closes the sockets
  DnsProfile dns{};
  friend bool operator==(const ConnectionProfile&, const ConnectionProfile&) = default;
};

struct DiskProfile {
  Quantiles write;                        // handing a write to the kernel, per write
  Quantiles fsync{std::chrono::microseconds(160)};
  std::int64_t bandwidth_bytes_per_s = 0;  // 0: no limit
  friend bool operator==(const DiskProfile&, const DiskProfile&) = default;
};

}  // namespace kraftsim::world
