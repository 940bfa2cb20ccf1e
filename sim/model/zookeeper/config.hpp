// The settings of a ZooKeeper server and of a broker's use of ZooKeeper, typed. Defaults and limits are in
// sim/model/spec/keys.
#pragma once

#include <cstdint>
#include <vector>

#include "sim/model/spec/spec.hpp"
#include "sim/model/zookeeper/ids.hpp"

namespace kraftsim::zookeeper {

struct ServerConfig {
  Duration tick{};
  std::int64_t init_limit = 0;  // ticks
  std::int64_t sync_limit = 0;  // ticks
  Duration min_session{};
  Duration max_session{};
  Duration finalize_wait{};             // FastLeaderElection waits so long for a better vote
  Duration min_notification_interval{};  // votes are sent again after this, then after twice as long, …
  Duration max_notification_interval{};  // … and at last after this
  Duration dial_retry{};                 // Learner.leaderConnectDelayDuringRetryMs
  std::int64_t dial_attempts = 0;        // Learner.connectToLeader
  std::int64_t bind_attempts = 0;        // at the election port; 0: the server never exits because of its name
};

struct ControllerConfig {
  bool sequential = false;  // Kafka up to 1.0
  bool unclean_election = false;
  bool auto_rebalance = false;
  Duration imbalance_check_interval{};
  std::int64_t imbalance_percentage = 0;
  Duration request_timeout{};
};

struct BrokerConfig {
  Duration session_timeout{};
  std::int32_t max_in_flight = 0;
  ControllerConfig controller{};
  bool controlled_shutdown = false;
  std::int64_t shutdown_attempts = 0;
  Duration shutdown_backoff{};
  bool shutdown_reads_zookeeper = false;  // up to Kafka 2.8
  Duration controller_timeout{};
  Duration connection_timeout{};
  bool migrating = false;  // zookeeper.metadata.migration.enable
};

[[nodiscard]] ServerConfig server_config(const cluster::ConfigValues& values);
[[nodiscard]] BrokerConfig broker_config(const cluster::ConfigValues& values);

}  // namespace kraftsim::zookeeper
