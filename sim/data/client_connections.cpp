// The world times connection attempts and their backoff. This file times what follows the TCP handshake.
#include "sim/data/client_connections.hpp"

#include <algorithm>
#include <chrono>

#include "core/base/check.hpp"
#include "sim/cluster/channels.hpp"
#include "sim/world/world.hpp"

namespace kraftsim::data {
namespace {

constexpr Duration kApiVersionTimeout = std::chrono::seconds(10);   // librdkafka's api.version.request.timeout.ms
constexpr Duration kTimeoutScanInterval = std::chrono::seconds(1);  // of rd_kafka_broker_timeout_scan

}  // namespace

ClientConnections::ClientConnections(std::int32_t client, const ClientConfig& config, std::uint64_t seed)
    : client_(client),
      is_java_(config.is_java()),
      negotiation_timeout_(is_java_ ? config.response_timeout : kApiVersionTimeout),
      rng_(kraft::Rng::stream(seed, client, "client.connections")) {}

Endpoint ClientConnections::endpoint_of(NodeId broker, world::Channel channel) {
  return {broker, channel == cluster::channel::kJavaCoordinator || channel == cluster::channel::kLibrdkafkaCoordinator};
}

world::Channel ClientConnections::channel_of(Endpoint endpoint) const {
  namespace channel = cluster::channel;
  if (endpoint.is_coordinator) return is_java_ ? channel::kJavaCoordinator : channel::kLibrdkafkaCoordinator;
  return is_java_ ? channel::kJavaClient : channel::kLibrdkafkaClient;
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
  connection.attempt_begins = std::max(step.now, status.retry_at);
  transmit(step, endpoint, ApiVersionsRequest{}, connection.attempt_begins + negotiation_timeout_);
  return false;
}

/// NetworkClient.leastLoadedNode counts requests in flight. rd_kafka_broker_weight_usable counts idle seconds.
std::int64_t ClientConnections::rank(const Connection& connection, Time now) const {
  return is_java_ ? std::ssize(connection.in_flight) : (now - connection.last_sent) / std::chrono::seconds(1);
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
    const Connection connection = found == connections_.end() ? Connection{} : found->second;
    if (connection.state == State::kConnecting) {
      if (is_java_ && connection.attempt_begins <= step.now) return;
    } else if (!oldest || connection.attempt_begins < oldest->first) {
      oldest.emplace(connection.attempt_begins, broker);
    }
  }
  if (oldest) connect(step, {oldest->second});
}

std::int64_t ClientConnections::send(ClientStep& step, Endpoint endpoint, Body body, std::optional<Time> deadline) {
  ENSURE(state_of(endpoint) == State::kReady, "a request needs a ready connection");
  return transmit(step, endpoint, std::move(body), deadline);
}

std::int64_t ClientConnections::transmit(ClientStep& step, Endpoint endpoint, Body body, std::optional<Time> deadline) {
  Connection& connection = connections_.at(endpoint);
  const std::int64_t id = ++last_id_;
  connection.last_sent = step.now;
  if (deadline) {
    const Duration unnoticed = is_java_ ? Duration{} : rng_.between(Duration{}, kTimeoutScanInterval);
    connection.in_flight.emplace_back(id, *deadline + unnoticed);
  }
  step.world.request(cluster::data_client_id(client_), endpoint.broker,
                     kraft::share<Payload>(Message{.id = id, .client = client_, .body = std::move(body)}),
                     channel_of(endpoint));
  return id;
}

void ClientConnections::received(Endpoint endpoint, const Message& response) {
  const auto* const fetched = get_if<FetchResponse>(&response.body);
  if (fetched != nullptr && fetched->interim) return;
  Connection& connection = connections_[endpoint];
  const auto answered =
      std::erase_if(connection.in_flight, [&](const auto& each) { return each.first == response.id; });
  if (answered > 0) connection.state = State::kReady;
}

std::optional<Endpoint> ClientConnections::overdue(ClientStep& step) {
  for (auto& [endpoint, connection] : connections_) {
    for (auto& [id, deadline] : connection.in_flight) {
      if (deadline > step.now) continue;
      const world::ConnectionStatus status =
          step.world.connection_status(cluster::data_client_id(client_), endpoint.broker, channel_of(endpoint));
      if (connection.state == State::kReady || !status.is_connecting || status.is_negotiating) return endpoint;
      deadline = step.now + negotiation_timeout_;  // ApiVersions has not been sent yet
    }
  }
  return std::nullopt;
}

Time ClientConnections::next_deadline() const {
  Time next = kraft::kNever;
  for (const auto& [endpoint, connection] : connections_) {
    for (const auto& [id, deadline] : connection.in_flight) next = std::min(next, deadline);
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
