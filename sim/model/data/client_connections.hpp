// ClientConnections: the connections of one producer or consumer, and the deadlines of its requests (Kafka's
// NetworkClient; librdkafka's broker threads).
#pragma once

#include <cstdint>
#include <deque>
#include <optional>
#include <utility>
#include <vector>

#include <boost/container/flat_map.hpp>

#include "core/base/rng.hpp"
#include "sim/model/data/client_effects.hpp"
#include "sim/model/data/config.hpp"
#include "sim/model/world/happening.hpp"
#include "sim/model/world/reseed.hpp"

namespace kraftsim::data {

using kraft::Duration;
using kraft::Time;

/// A consumer has a separate connection to the broker that coordinates its group.
struct Endpoint {
  NodeId broker;
  bool is_coordinator = false;
  friend auto operator<=>(const Endpoint&, const Endpoint&) = default;
};

/// Requests are sent only on a ready connection, and end with it. A connection is ready once ApiVersions has returned.
class ClientConnections {
 public:
  ClientConnections(std::int32_t client, const ClientConfig& config, std::uint64_t seed);

  [[nodiscard]] static Endpoint endpoint_of(NodeId broker, world::Channel channel);

  /// Returns whether the connection is ready. If there is none, an attempt begins after the reconnect backoff.
  bool connect(ClientStep& step, Endpoint endpoint);
  [[nodiscard]] bool is_connecting(Endpoint endpoint) const { return state_of(endpoint) == State::kConnecting; }
  /// The time since its latest attempt began, unless that attempt has succeeded.
  [[nodiscard]] std::optional<Duration> attempt_age(Endpoint endpoint, Time now) const;
  /// A connected broker for a request that any broker can serve. If there is none, an attempt is in progress.
  [[nodiscard]] std::optional<NodeId> any_broker(ClientStep& step, const std::vector<NodeId>& brokers);

  /// Returns the id of the request. Without a deadline, no response is expected. `size` is that of the real requests
  /// that it stands for, if producers state a rate.
  std::int64_t send(ClientStep& step, Endpoint endpoint, Body body, std::optional<Time> deadline,
                    const world::Stream& size = {});
  [[nodiscard]] std::int64_t next_id() const { return last_id_ + 1; }
  /// To be called for every message that arrives.
  void received(Endpoint endpoint, const Message& response);

  /// A connection on which a request is overdue. The caller must close it.
  [[nodiscard]] std::optional<Endpoint> overdue(ClientStep& step);
  [[nodiscard]] Time next_deadline() const;
  /// A request, or an attempt to connect, is for a broker that cannot answer it.
  [[nodiscard]] bool awaits_timeout(const world::World& world) const;
  void close(ClientStep& step, Endpoint endpoint);
  /// Closes the connections that are not ready yet.
  void abandon_attempts(ClientStep& step);
  /// The peer has closed the connection, or the attempt has failed.
  void lost(Endpoint endpoint);
  /// The process has ended.
  void clear() { connections_.clear(); }
  void reseed(const engine::Reseed& reseed) { reseed.apply(rng_); }

 private:
  enum class State : std::uint8_t { kClosed, kConnecting, kReady };
  struct Connection {
    State state = State::kClosed;
    bool was_ready = false;  // since the latest attempt
    Time attempt_begins{};   // of the latest attempt
    Time last_sent{};
    Duration scan_phase{};  // of librdkafka's check for timeouts
    /// Request ids, each with the earliest deadline of it and the later ones. Responses come in this order.
    std::deque<std::pair<std::int64_t, Time>> in_flight{};
  };

  [[nodiscard]] State state_of(Endpoint endpoint) const;
  [[nodiscard]] world::Channel channel_of(Endpoint endpoint) const;
  std::int64_t transmit(ClientStep& step, Endpoint endpoint, Body body, std::optional<Time> deadline,
                        const world::Stream& size = {});
  /// Lower is better.
  [[nodiscard]] std::int64_t rank(const Connection& connection, Time now) const;
  void connect_any(ClientStep& step, const std::vector<NodeId>& brokers, std::size_t first);

  std::int32_t client_;
  ClientBehaviour behaviour_;
  Duration negotiation_timeout_;
  kraft::Rng rng_;
  boost::container::flat_map<Endpoint, Connection> connections_;
  std::int64_t last_id_ = 0;
};

}  // namespace kraftsim::data
