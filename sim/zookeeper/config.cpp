// Keys and defaults of ZooKeeper 3.8.4 (QuorumPeerConfig, FastLeaderElection, Learner) and of Kafka 3.9's broker. The
// one place that knows them by name.
#include "sim/zookeeper/config.hpp"

#include "sim/data/config.hpp"

namespace kraftsim::zookeeper {

const std::vector<cluster::ConfigKey>& config_keys() {
  using cluster::ConfigKey;
  constexpr auto kServer = cluster::KeyRole::kZookeeperServer;
  constexpr auto kBroker = cluster::KeyRole::kBroker;
  constexpr std::int64_t kDay = 86'400'000;
  // tidy: allow(static) because it is constant and of a type that cannot be constexpr
  static const std::vector<ConfigKey> keys{
      {"tickTime", kServer, 3000, 1, kDay, "Length of a tick, the unit of ZooKeeper's timers, in milliseconds."},
      {kInitLimitKey, kServer, 10, 1, 1'000'000,
       "Ticks within which followers must connect to and sync with a leader."},
      {kSyncLimitKey, kServer, 5, 1, 1'000'000, "Ticks after which an unresponsive follower or leader times out."},
      {kMinSessionKey, kServer, -1, -1, kDay, "Shortest session timeout granted, in milliseconds; -1: 2 ticks."},
      {kMaxSessionKey, kServer, -1, -1, kDay, "Longest session timeout granted, in milliseconds; -1: 20 ticks."},
      {"zookeeper.fastleader.finalizeWait", kServer, 200, 0, kDay,
       "How long an election waits for a better vote once a quorum agrees, in milliseconds."},
      {"zookeeper.fastleader.minNotificationInterval", kServer, 200, 1, kDay,
       "Initial interval at which votes are resent, in milliseconds. It doubles each time."},
      {"zookeeper.fastleader.maxNotificationInterval", kServer, 60'000, 1, kDay,
       "Maximum interval at which votes are resent, in milliseconds."},
      {"zookeeper.leaderConnectDelayDuringRetryMs", kServer, 100, 1, kDay,
       "Delay between a follower's attempts to connect to the leader, in milliseconds."},
      {kBindRetriesKey, kServer, 3, 0, 1'000'000,
       "Attempts, a second apart, to bind the election port. A starting server whose own name does not resolve exits "
       "after the last one. 0: no limit."},
      {"quorumListenOnAllIPs", kServer, 0, 0, 1, "true: the server binds its ports without resolving its own name."},
      {kSessionTimeoutKey, kBroker, 18'000, 1, kDay, "ZooKeeper session timeout that the broker requests."},
      {"zookeeper.max.in.flight.requests", kBroker, 10, 1, 1'000'000,
       "Maximum number of ZooKeeper requests that the broker has in flight."},
      {kControllerTimeoutKey, kBroker, 30'000, 1, kDay,
       "How long a broker waits for the response to ControlledShutdown or AlterPartition before it retries."},
      {"controlled.shutdown.enable", kBroker, 1, 0, 1,
       "true: a stopping broker asks the controller to move its leaders first; false: they move after it has closed "
       "its logs and its session."},
      {kShutdownRetriesKey, kBroker, 3, 0, 1'000'000,
       "Attempts at a controlled shutdown, after which the broker shuts down without it."},
      {"controlled.shutdown.retry.backoff.ms", kBroker, 5000, 0, kDay,
       "Delay between two attempts at a controlled shutdown."},
      {"controlled.shutdown.reads.zookeeper", kBroker, 0, 0, 1,
       "1: a stopping broker reads the controller's id from ZooKeeper, and waits for a connection without a limit "
       "(up to Kafka 2.8). Not a Kafka key: it selects the behaviour of a release."},
      {kUncleanElectionKey, kBroker, 0, 0, 1,
       "true: if no in-sync replica is alive, the controller elects another replica, and records can be lost. The "
       "value of the broker that is the controller applies."},
      {"auto.leader.rebalance.enable", kBroker, 1, 0, 1,
       "true: the controller moves leadership back to the preferred replicas."},
      {"leader.imbalance.check.interval.seconds", kBroker, 300, 1, kDay / 1000,
       "Period of the preferred leader election. A new controller first checks after 5 s."},
      {"leader.imbalance.per.broker.percentage", kBroker, 10, 0, 100,
       "A broker gets its preferred partitions back if it does not lead more than this percentage of them."},
      {"controller.sequential", kBroker, 0, 0, 1,
       "1: the controller of Kafka up to 1.0, which waits for each ZooKeeper request before the next and moves "
       "partitions one by one in a controlled shutdown. Not a Kafka key: it selects the behaviour of a release."},
      {kConnectionTimeoutKey, kBroker, -1, -1, kDay,
       "Time that a starting broker waits for ZooKeeper before it exits. -1: the session timeout."},
  };
  return keys;
}

namespace {

Duration milliseconds(const cluster::ConfigValues& values, std::string_view key) {
  return std::chrono::milliseconds(cluster::config_value(values, config_keys(), key));
}

/// -1 stands for what other settings make of it.
Duration milliseconds_or(const cluster::ConfigValues& values, std::string_view key, Duration otherwise) {
  const Duration set = milliseconds(values, key);
  return set < Duration::zero() ? otherwise : set;
}

}  // namespace

ServerConfig server_config(const cluster::ConfigValues& values) {
  const Duration tick = milliseconds(values, "tickTime");
  return {
      .tick = tick,
      .init_limit = cluster::config_value(values, config_keys(), kInitLimitKey),
      .sync_limit = cluster::config_value(values, config_keys(), kSyncLimitKey),
      .min_session = milliseconds_or(values, kMinSessionKey, 2 * tick),
      .max_session = milliseconds_or(values, kMaxSessionKey, 20 * tick),
      .finalize_wait = milliseconds(values, "zookeeper.fastleader.finalizeWait"),
      .min_notification_interval = milliseconds(values, "zookeeper.fastleader.minNotificationInterval"),
      .max_notification_interval = milliseconds(values, "zookeeper.fastleader.maxNotificationInterval"),
      .dial_retry = milliseconds(values, "zookeeper.leaderConnectDelayDuringRetryMs"),
      .dial_attempts = 5,  // a constant in ZooKeeper
      .bind_attempts = cluster::config_value(values, config_keys(), "quorumListenOnAllIPs") != 0
                           ? 0
                           : cluster::config_value(values, config_keys(), kBindRetriesKey),
  };
}

BrokerConfig broker_config(const cluster::ConfigValues& values) {
  const Duration session = milliseconds(values, kSessionTimeoutKey);
  const auto number = [&](const char* key) { return cluster::config_value(values, config_keys(), key); };
  const bool sequential = number("controller.sequential") != 0;
  const std::int64_t in_flight = number("zookeeper.max.in.flight.requests");
  const data::ReplicaConfig replica = data::replica_config(values);
  const auto migrating = values.find(cluster::kMigrationEnable);
  return {
      .session_timeout = session,
      .max_in_flight = sequential ? 1 : static_cast<std::int32_t>(in_flight),
      .controller = {.sequential = sequential,
                     .unclean_election = number(kUncleanElectionKey) != 0,
                     .auto_rebalance = number("auto.leader.rebalance.enable") != 0,
                     .imbalance_check_interval =
                         std::chrono::seconds(number("leader.imbalance.check.interval.seconds")),
                     .imbalance_percentage = number("leader.imbalance.per.broker.percentage"),
                     .request_timeout = replica.request_timeout},
      .controlled_shutdown = number("controlled.shutdown.enable") != 0,
      .shutdown_attempts = number(kShutdownRetriesKey),
      .shutdown_backoff = milliseconds(values, "controlled.shutdown.retry.backoff.ms"),
      .shutdown_reads_zookeeper = number("controlled.shutdown.reads.zookeeper") != 0,
      .controller_timeout = milliseconds(values, kControllerTimeoutKey),
      .connection_timeout = milliseconds_or(values, kConnectionTimeoutKey, session),
      .fetch_backoff = replica.fetch_backoff,
      .migrating = migrating != values.end() && migrating->second != 0,
  };
}

}  // namespace kraftsim::zookeeper
