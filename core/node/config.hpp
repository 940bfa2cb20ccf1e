// Configuration of a controller and of a broker's control half: Kafka's keys with Kafka's defaults
// (KRaftConfigs), each holding the Raft configuration of its replica.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "core/base/time.hpp"
#include "core/metadata/credential_control.hpp"
#include "core/metadata/heartbeat_tracker.hpp"
#include "core/metadata/partition_change.hpp"
#include "core/metadata/supported_levels.hpp"
#include "core/raft/config.hpp"

namespace kraft::node {

struct SnapshotConfig {
  std::int64_t max_bytes_between = 20 << 20;      // metadata.log.max.record.bytes.between.snapshots
  Duration max_interval = std::chrono::hours(1);  // metadata.log.max.snapshot.interval.ms; 0: never by time
};

struct ControllerConfig {
  raft::Config raft;
  SnapshotConfig snapshot;
  Duration broker_session_timeout = std::chrono::milliseconds(9000);  // broker.session.timeout.ms
  Duration heartbeat_interval = std::chrono::milliseconds(2000);      // broker.heartbeat.interval.ms
  metadata::SessionRules sessions;
  metadata::ElectionRules elections;
  /// leader.imbalance.check.interval.seconds; 0: auto.leader.rebalance.enable is false.
  Duration leader_imbalance_check_interval = std::chrono::seconds(300);
  Duration unclean_election_interval = std::chrono::minutes(5);  // unclean.leader.election.interval.ms
  /// Since Kafka 4.0, fencing and leader elections run at fixed periods. False: each is scheduled when it is needed.
  bool periodic_tasks = true;
  metadata::TokenLifetimes tokens;
  Duration token_expiry_check_interval = std::chrono::hours(1);  // delegation.token.expiry.check.interval.ms
  Duration max_idle_interval = std::chrono::milliseconds(500);   // metadata.max.idle.interval.ms; 0: no no-ops
  Duration shutdown_timeout = std::chrono::milliseconds(5000);   // hard-coded in Kafka's Raft driver
  std::int64_t max_records_per_batch = 10'000;                   // hard-coded in QuorumController
  std::int64_t max_records_per_user_op = 10'000;                 // hard-coded in QuorumController
  /// zookeeper.metadata.migration.enable of a cluster that comes from ZooKeeper; none: of another, where controllers do
  /// not tell what they can do.
  std::optional<bool> migration{};
  metadata::FeatureSupport features{};
};

struct BrokerConfig {
  raft::Config raft;
  SnapshotConfig snapshot;
  std::optional<std::string> rack;  // broker.rack
  /// Of log.dirs, those that work. None: there is one only, and it need not be named.
  std::vector<DirectoryId> log_dirs{};
  bool lacks_log_dirs = false;  // some of them do not
  /// log.dir.failure.timeout.ms: a broker that cannot tell the controller of a failed directory stops.
  Duration log_dir_failure_timeout = std::chrono::milliseconds(30'000);
  Duration heartbeat_interval = std::chrono::milliseconds(2000);  // broker.heartbeat.interval.ms
  /// How long a registration or heartbeat waits for its answer. None: `heartbeat_interval`, as since KAFKA-19294; then
  /// one that failed is also repeated after so long, before after 100 ms at first.
  std::optional<Duration> heartbeat_timeout{};
  Duration forwarding_timeout = std::chrono::seconds(60);  // of clients' requests, hard-coded in BrokerServer
  Duration controller_socket_timeout = std::chrono::seconds(30);  // controller.socket.timeout.ms
  bool controlled_shutdown = true;                                // controlled.shutdown.enable
  Duration initial_registration_timeout = std::chrono::milliseconds(60'000);  // initial.broker.registration.timeout.ms
  Duration controlled_shutdown_timeout = std::chrono::minutes(5);             // hard-coded in KafkaBroker.shutdown
  bool is_migrating = false;  // zookeeper.metadata.migration.enable: it still runs with ZooKeeper
  std::optional<metadata::SupportedLevels> supported{};  // stated in its registration
};

}  // namespace kraft::node
