// Each policy follows the arguments with which Kafka creates that NetworkClient and its Selector.
#include "sim/model/host/connections.hpp"

#include "sim/model/host/channels.hpp"
#include "sim/model/spec/keys/keys.hpp"

namespace kraftsim::cluster {
namespace {

world::ChannelPolicy policy_of(world::Channel of) {
  using namespace std::chrono_literals;
  constexpr world::Backoff kClientReconnectBackoff{50ms, 1s};  // reconnect.backoff.ms and reconnect.backoff.max.ms
  switch (of) {
    case channel::kRaft:
    case channel::kRaftBootstrap:  // KafkaRaftManager; InterBrokerSendThread.checkDisconnects fails unsent requests
      return {.reconnect = {50ms, 500ms}, .fails_in_backoff = true, .setup_timeout_grows = true};
    case channel::kHeartbeat:
    case channel::kForwarding:
    case channel::kAlterPartition:
    case channel::kDirectories:
    case channel::kBrokerToController:  // NodeToControllerChannelManager
      return {.reconnect = {50ms, 50ms}, .setup_timeout_grows = true};
    case channel::kKraftAdmin:
    case channel::kZookeeperAdmin:
      return {.reconnect = kClientReconnectBackoff, .setup_timeout_grows = true, .max_idle = 5min};
    case channel::kSession:
    case channel::kQuorum:  // ClientCnxn and Learner end an attempt by their own timers
      return {.is_kafka = false, .connect_timeout = std::chrono::milliseconds(keys::kKernelConnectTimeoutMs)};
    case channel::kElection:  // zookeeper.cnxTimeout
      return {.is_kafka = false, .connect_timeout = 5s};
    case channel::kControllerToBroker:
    case channel::kControlledShutdown:
    case channel::kKafkaFetcher:
    case channel::kReplicaFetch:  // NetworkClient.close after each failure forgets the earlier attempts
      return {.negotiates = false};
    case channel::kLibrdkafkaClient:
    case channel::kLibrdkafkaCoordinator:  // its defaults of reconnect.backoff.ms and reconnect.backoff.max.ms
      return {.reconnect = {100ms, 10s}};
    default: return {.reconnect = kClientReconnectBackoff, .setup_timeout_grows = true, .max_idle = 9min};
  }
}

/// ZooKeeper's servers close a peer's previous connection. Kafka's do not, but a simulated ZooKeeper-mode broker
/// responds on the latest connection, so only AlterPartition, whose responses are numbered, may arrive late there.
bool serves_replaced(world::Channel of) { return !channel::is_zookeeper(of) || of == channel::kBrokerToController; }

}  // namespace

world::ConnectionLimits connection_limits(const ClusterSpec& spec, const ConfigValues& config) {
  world::ConnectionLimits limits = spec.connection.limits;
  const auto replace = [&](const char* key, Duration& limit) {
    const auto own = config.find(key);
    if (own != config.end()) limit = own->second < 0 ? Duration::max() : std::chrono::milliseconds(own->second);
  };
  replace(keys::kSocketConnectionSetupTimeout.name, limits.setup_timeout.initial);
  replace(keys::kSocketConnectionSetupTimeoutMax.name, limits.setup_timeout.max);
  replace(keys::kConnectionsMaxIdle.name, limits.max_idle);
  return limits;
}

world::WorldOptions with_network(world::WorldOptions options, const ClusterSpec& spec) {
  options.link = spec.link;
  options.connection = spec.connection;
  for (world::Channel each = 0; each < world::kChannels; ++each) {
    options.connection.channels[each] = policy_of(each);
    options.connection.channels[each].serves_replaced = serves_replaced(each);
  }
  return options;
}

}  // namespace kraftsim::cluster
