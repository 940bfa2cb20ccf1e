// The world times connection attempts and their backoff. This file times what follows the TCP handshake.
#include "sim/model/data/client_connections.hpp"

#include <algorithm>
#include <chrono>

#include "core/base/check.hpp"
#include "sim/model/host/channels.hpp"
#include "sim/model/world/world.hpp"

namespace kraftsim::data {
namespace {

constexpr Duration kTimeoutScanInterval = std::chrono::seconds(1);  // of rd_kafka_broker_timeout_scan

}  // namespace

ClientConnections::ClientConnections(std::int32_t client, const ClientConfig& config, std::uint64_t seed)
    : client_(client),
      behaviour_(config.behaviour),
      negotiation_timeout_(config.negotiation_timeout),
      rng_(kraft::Rng::stream(seed, client, "client.connections")) {}

Endpoint ClientConnections::endpoint_of(NodeId broker, world::Channel channel) {
  return {broker, channel == cluster::channel::kJavaCoordinator || channel == cluster::channel::kLibrdkafkaCoordinator};
}

world::Channel ClientConnections::channel_of(Endpoint endpoint) const {
  namespace channel = cluster::channel;
  return endpoint.is_coordinator ? behaviour_.coordinator_channel : behaviour_.channel;
}

ClientConnections::State ClientConnections::state_of(Endpoint endpoint) const {
  const auto found = connections_.find(endpoint);
  return found == connections_.end() ? State::kClosed : found->second.state;
}

bool ClientConnections::connect(ClientStep& step, Endpoint endpoint) {
  Connection& connection = connections_[endpoint];
  if (connection.state != State::kClosed) return connection.state == State::kReady;
  const world::ConnectionStatus status =
      step.world.connection_status(cluster::data_client_id(client_), endpoint.broker, channel_of(endpoint));
  connection.state = State::kConnecting;
  connection.was_ready = false;
  connection.attempt_begins = std::max(step.now, step.now + (status.retry_at - step.world.now()));
  if (behaviour_.scans_for_timeouts) connection.scan_phase = rng_.between(Duration{}, kTimeoutScanInterval);
  transmit(step, endpoint, ApiVersionsRequest{}, connection.attempt_begins + negotiation_timeout_);
  return false;
}

std::optional<Duration> ClientConnections::attempt_age(Endpoint endpoint, Time now) const {
  const auto found = connections_.find(endpoint);
  if (found == connections_.end() || found->second.was_ready) return std::nullopt;
  return now - found->second.attempt_begins;
}

/// NetworkClient.leastLoadedNode counts requests in flight. rd_kafka_broker_weight_usable counts idle seconds.
std::int64_t ClientConnections::rank(const Connection& connection, Time now) const {
  return behaviour_.prefers_least_loaded ? std::ssize(connection.in_flight)
                                         : (now - connection.last_sent) / std::chrono::seconds(1);
}

std::optional<NodeId> ClientConnections::any_broker(ClientStep& step, const std::vector<NodeId>& brokers) {
  ENSURE(!brokers.empty());
  const auto first = static_cast<std::size_t>(rng_.below(brokers.size()));
  std::optional<NodeId> best;
  std::int64_t best_rank = 0;
  for (std::size_t i = 0; i < brokers.size(); ++i) {
    const NodeId broker = brokers[(first + i) % brokers.size()];
    const auto found = connections_.find({broker});
    if (found == connections_.end() || found->second.state != State::kReady) continue;
    const std::int64_t its_rank = rank(found->second, step.now);
    if (best && its_rank >= best_rank) continue;
    best = broker;
    best_rank = its_rank;
  }
  if (!best) connect_any(step, brokers, first);
  return best;
}

/// The Java client waits for an attempt that is in progress. Both libraries try the brokers in turn.
void ClientConnections::connect_any(ClientStep& step, const std::vector<NodeId>& brokers, std::size_t first) {
  std::optional<std::pair<Time, NodeId>> oldest;
  for (std::size_t i = 0; i < brokers.size(); ++i) {
    const NodeId broker = brokers[(first + i) % brokers.size()];
    const auto found = connections_.find({broker});
    const Time attempt_begins = found == connections_.end() ? Time{} : found->second.attempt_begins;
    if (is_connecting({broker})) {
      if (behaviour_.connects_one_at_a_time && attempt_begins <= step.now) return;
    } else if (!oldest || attempt_begins < oldest->first) {
      oldest.emplace(attempt_begins, broker);
    }
  }
  if (oldest) connect(step, {oldest->second});
}

std::int64_t ClientConnections::send(ClientStep& step, Endpoint endpoint, Body body, std::optional<Time> deadline,
                                     const world::Stream& size) {
  ENSURE(state_of(endpoint) == State::kReady, "a request needs a ready connection");
  return transmit(step, endpoint, std::move(body), deadline, size);
}

std::int64_t ClientConnections::transmit(ClientStep& step, Endpoint endpoint, Body body, std::optional<Time> deadline,
                                         const world::Stream& size) {
  Connection& connection = connections_.at(endpoint);
  const std::int64_t id = ++last_id_;
  connection.last_sent = step.now;
  if (deadline) {
    const Duration since_scan = (deadline->time_since_epoch() + connection.scan_phase) % kTimeoutScanInterval;
    const Time noticed = behaviour_.scans_for_timeouts ? *deadline + kTimeoutScanInterval - since_scan : *deadline;
    auto& in_flight = connection.in_flight;
    for (auto earlier = in_flight.rbegin(); earlier != in_flight.rend() && earlier->second > noticed; ++earlier) {
      earlier->second = noticed;
    }
    in_flight.emplace_back(id, noticed);
  }
  Message message{.id = id, .client = client_, .body = std::move(body)};
  step.world.request(
      cluster::data_client_id(client_), endpoint.broker,
      size.bytes > 0 ? kraft::share<Payload>(std::move(message), size) : kraft::share<Payload>(std::move(message)),
      channel_of(endpoint));
  return id;
}

void ClientConnections::received(Endpoint endpoint, const Message& response) {
  const auto* const fetched = get_if<FetchResponse>(&response.body);
  if (fetched != nullptr && fetched->interim) return;
  Connection& connection = connections_[endpoint];
  if (connection.in_flight.empty() || connection.in_flight.front().first != response.id) return;
  connection.in_flight.pop_front();
  connection.state = State::kReady;
  connection.was_ready = true;
}

std::optional<Endpoint> ClientConnections::overdue(ClientStep& step) {
  for (auto& [endpoint, connection] : connections_) {
    if (connection.in_flight.empty() || connection.in_flight.front().second > step.now) continue;
    const world::ConnectionStatus status =
        step.world.connection_status(cluster::data_client_id(client_), endpoint.broker, channel_of(endpoint));
    if (connection.state == State::kReady || !status.is_connecting || status.is_negotiating) return endpoint;
    connection.in_flight.front().second = step.now + negotiation_timeout_;  // ApiVersions has not been sent yet
  }
  return std::nullopt;
}

bool ClientConnections::awaits_timeout(const world::World& world) const {
  const NodeId host = cluster::data_client_id(client_);
  return std::ranges::any_of(connections_, [&](const auto& each) {
    const auto& [endpoint, connection] = each;
    if (connection.in_flight.empty()) return false;
    return connection.state != State::kReady || world.process(endpoint.broker) != world::ProcessState::kUp ||
           !world.reaches(host, endpoint.broker);
  });
}

Time ClientConnections::next_deadline() const {
  Time next = kraft::kNever;
  for (const auto& [endpoint, connection] : connections_) {
    if (!connection.in_flight.empty()) next = std::min(next, connection.in_flight.front().second);
  }
  return next;
}

void ClientConnections::close(ClientStep& step, Endpoint endpoint) {
  step.world.disconnect(cluster::data_client_id(client_), endpoint.broker, channel_of(endpoint));
  lost(endpoint);
}

void ClientConnections::abandon_attempts(ClientStep& step) {
  for (const auto& [endpoint, connection] : connections_) {
    if (connection.state == State::kConnecting) close(step, endpoint);
  }
}

void ClientConnections::lost(Endpoint endpoint) {
  Connection& connection = connections_[endpoint];
  connection.state = State::kClosed;
  connection.in_flight.clear();
}

}  // namespace kraftsim::data
