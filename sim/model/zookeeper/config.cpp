// Reads the declared keys into the settings of ZooKeeper servers and brokers.
#include "sim/model/zookeeper/config.hpp"

#include "sim/model/spec/keys/keys.hpp"
#include "sim/model/data/config.hpp"

namespace kraftsim::zookeeper {
namespace {

/// -1 stands for what other settings make of it.
Duration milliseconds_or(const cluster::ConfigValues& values, const keys::Declaration& key, Duration otherwise) {
  const Duration set = key.duration(values);
  return set < Duration::zero() ? otherwise : set;
}

}  // namespace

ServerConfig server_config(const cluster::ConfigValues& values) {
  const Duration tick = keys::kTickTime.duration(values);
  return {
      .tick = tick,
      .init_limit = keys::kInitLimit.number(values),
      .sync_limit = keys::kSyncLimit.number(values),
      .min_session = milliseconds_or(values, keys::kMinSessionTimeout, 2 * tick),
      .max_session = milliseconds_or(values, keys::kMaxSessionTimeout, 20 * tick),
      .finalize_wait = keys::kFastleaderFinalizeWait.duration(values),
      .min_notification_interval = keys::kFastleaderMinNotificationInterval.duration(values),
      .max_notification_interval = keys::kFastleaderMaxNotificationInterval.duration(values),
      .dial_retry = keys::kLeaderConnectDelayDuringRetry.duration(values),
      .dial_attempts = 5,  // a constant in ZooKeeper
      .bind_attempts = keys::kQuorumListenOnAllIPs.enabled(values)
                           ? 0
                           : keys::kElectionPortBindRetry.number(values),
  };
}

BrokerConfig broker_config(const cluster::ConfigValues& values) {
  const Duration session = keys::kZookeeperSessionTimeout.duration(values);
  const bool sequential = keys::kControllerSequential.enabled(values);
  const std::int64_t in_flight = keys::kZookeeperMaxInFlightRequests.number(values);
  const data::ReplicaConfig replica = data::replica_config(values);
  return {
      .session_timeout = session,
      .max_in_flight = sequential ? 1 : static_cast<std::int32_t>(in_flight),
      .controller = {.sequential = sequential,
                     .unclean_election = keys::kUncleanLeaderElectionEnable.enabled(values),
                     .auto_rebalance = keys::kAutoLeaderRebalanceEnable.enabled(values),
                     .imbalance_check_interval = keys::kLeaderImbalanceCheckInterval.duration(values),
                     .imbalance_percentage = keys::kLeaderImbalancePerBrokerPercentage.number(values),
                     .request_timeout = replica.request_timeout},
      .controlled_shutdown = keys::kControlledShutdownEnable.enabled(values),
      .shutdown_attempts = keys::kControlledShutdownMaxRetries.number(values),
      .shutdown_backoff = keys::kControlledShutdownRetryBackoff.duration(values),
      .shutdown_reads_zookeeper = keys::kControlledShutdownReadsZookeeper.enabled(values),
      .controller_timeout = keys::kControllerSocketTimeout.duration(values),
      .connection_timeout = milliseconds_or(values, keys::kZookeeperConnectionTimeout, session),
      .migrating = keys::kMigrationEnable.enabled(values),
  };
}

}  // namespace kraftsim::zookeeper
