// The keys that exist only in ZooKeeper mode.
// Defaults are those of ZooKeeper 3.8.4 (QuorumPeerConfig, FastLeaderElection, Learner) and Kafka 3.9.
#pragma once

#include "sim/model/spec/keys/declaration.hpp"

namespace kraftsim::keys {

inline constexpr Declaration kTickTime{
    .name = "tickTime",
    .type = Type::kMilliseconds,
    .purpose = Purpose::kFailureDetection,
    .default_value = 3000,
    .min = 1,
    .max = kDayMs,
    .uses = {Use{Component::kZookeeperServer, "Length of a tick, the unit of ZooKeeper's timers, in milliseconds."}},
};

inline constexpr Declaration kInitLimit{
    .name = "initLimit",
    .type = Type::kTicks,
    .purpose = Purpose::kFailureDetection,
    .default_value = 10,
    .min = 1,
    .max = 1'000'000,
    .uses = {Use{Component::kZookeeperServer, "Ticks within which followers must connect to and sync with a leader."}},
};

inline constexpr Declaration kSyncLimit{
    .name = "syncLimit",
    .type = Type::kTicks,
    .purpose = Purpose::kFailureDetection,
    .default_value = 5,
    .min = 1,
    .max = 1'000'000,
    .uses = {Use{Component::kZookeeperServer, "Ticks after which an unresponsive follower or leader times out."}},
};

inline constexpr Declaration kMinSessionTimeout{
    .name = "minSessionTimeout",
    .type = Type::kMilliseconds,
    .purpose = Purpose::kSessionTimeout,
    .default_value = -1,
    .min = -1,
    .max = kDayMs,
    .uses = {Use{Component::kZookeeperServer, "Shortest session timeout granted, in milliseconds; -1: 2 ticks."}},
};

inline constexpr Declaration kMaxSessionTimeout{
    .name = "maxSessionTimeout",
    .type = Type::kMilliseconds,
    .purpose = Purpose::kSessionTimeout,
    .default_value = -1,
    .min = -1,
    .max = kDayMs,
    .uses = {Use{Component::kZookeeperServer, "Longest session timeout granted, in milliseconds; -1: 20 ticks."}},
};

inline constexpr Declaration kFastleaderFinalizeWait{
    .name = "zookeeper.fastleader.finalizeWait",
    .type = Type::kMilliseconds,
    .purpose = Purpose::kElection,
    .default_value = 200,
    .min = 0,
    .max = kDayMs,
    .simulator_only = true,
    .uses = {Use{Component::kZookeeperServer,
                 "How long an election waits for a better vote once a quorum agrees, in milliseconds."}},
};

inline constexpr Declaration kFastleaderMinNotificationInterval{
    .name = "zookeeper.fastleader.minNotificationInterval",
    .type = Type::kMilliseconds,
    .purpose = Purpose::kElection,
    .default_value = 200,
    .min = 1,
    .max = kDayMs,
    .uses = {Use{Component::kZookeeperServer,
                 "Initial interval at which votes are resent, in milliseconds. It doubles each time."}},
};

inline constexpr Declaration kFastleaderMaxNotificationInterval{
    .name = "zookeeper.fastleader.maxNotificationInterval",
    .type = Type::kMilliseconds,
    .purpose = Purpose::kElection,
    .default_value = 60'000,
    .min = 1,
    .max = kDayMs,
    .uses = {Use{Component::kZookeeperServer, "Maximum interval at which votes are resent, in milliseconds."}},
};

inline constexpr Declaration kLeaderConnectDelayDuringRetry{
    .name = "zookeeper.leaderConnectDelayDuringRetryMs",
    .type = Type::kMilliseconds,
    .purpose = Purpose::kElection,
    .default_value = 100,
    .min = 1,
    .max = kDayMs,
    .uses = {Use{Component::kZookeeperServer,
                 "Delay between a follower's attempts to connect to the leader, in milliseconds."}},
};

inline constexpr Declaration kElectionPortBindRetry{
    .name = "electionPortBindRetry",
    .type = Type::kCount,
    .purpose = Purpose::kBackoff,
    .default_value = 3,
    .min = 0,
    .max = 1'000'000,
    .uses = {Use{Component::kZookeeperServer,
                 "Attempts, a second apart, to bind the election port. A starting server whose own name does not "
                 "resolve exits after the last one. 0: no limit."}},
};

inline constexpr Declaration kQuorumListenOnAllIPs{
    .name = "quorumListenOnAllIPs",
    .type = Type::kBoolean,
    .purpose = Purpose::kConnection,
    .default_value = 0,
    .uses = {Use{Component::kZookeeperServer, "true: the server binds its ports without resolving its own name."}},
};

inline constexpr Declaration kZookeeperSessionTimeout{
    .name = "zookeeper.session.timeout.ms",
    .type = Type::kMilliseconds,
    .purpose = Purpose::kSessionTimeout,
    .default_value = 18'000,
    .min = 1,
    .max = kDayMs,
    .uses = {Use{Component::kZookeeperBroker, "ZooKeeper session timeout that the broker requests."}},
    .history = {DefaultChange{"KIP-537", "2.5", 6000,
                              "The session timeout is 18 s instead of 6 s. A broker survives a 10 s pause, and a "
                              "failed controller is replaced 12 s later."}},
};

inline constexpr Declaration kZookeeperMaxInFlightRequests{
    .name = "zookeeper.max.in.flight.requests",
    .type = Type::kCount,
    .purpose = Purpose::kBatching,
    .default_value = 10,
    .min = 1,
    .max = 1'000'000,
    .uses = {Use{Component::kZookeeperBroker, "Maximum number of ZooKeeper requests that the broker has in flight."}},
};

inline constexpr Declaration kControlledShutdownMaxRetries{
    .name = "controlled.shutdown.max.retries",
    .type = Type::kCount,
    .purpose = Purpose::kShutdown,
    .default_value = 3,
    .min = 0,
    .max = 1'000'000,
    .uses = {Use{Component::kZookeeperBroker,
                 "Attempts at a controlled shutdown, after which the broker shuts down without it."}},
};

inline constexpr Declaration kControlledShutdownRetryBackoff{
    .name = "controlled.shutdown.retry.backoff.ms",
    .type = Type::kMilliseconds,
    .purpose = Purpose::kShutdown,
    .default_value = 5000,
    .min = 0,
    .max = kDayMs,
    .uses = {Use{Component::kZookeeperBroker, "Delay between two attempts at a controlled shutdown."}},
};

inline constexpr Declaration kControlledShutdownReadsZookeeper{
    .name = "controlled.shutdown.reads.zookeeper",
    .type = Type::kBoolean,
    .purpose = Purpose::kShutdown,
    .default_value = 0,
    .simulator_only = true,
    .uses = {Use{Component::kZookeeperBroker,
                 "1: a stopping broker reads the controller's id from ZooKeeper, and waits for a connection without a "
                 "limit (up to Kafka 2.8). Not a Kafka key: it selects the behaviour of a release."}},
    .history = {DefaultChange{
        "KAFKA-9189", "3.0", 1,
        "A stopping broker finds the controller in its metadata cache. Before, it read the controller's id from "
        "ZooKeeper, and without a connection it waited until it was killed."}},
};

inline constexpr Declaration kLeaderImbalancePerBrokerPercentage{
    .name = "leader.imbalance.per.broker.percentage",
    .type = Type::kPercent,
    .purpose = Purpose::kLeaderBalance,
    .default_value = 10,
    .min = 0,
    .max = 100,
    .uses = {Use{Component::kZookeeperBroker,
                 "A broker gets its preferred partitions back if it does not lead more than this percentage of them."}},
};

inline constexpr Declaration kControllerSequential{
    .name = "controller.sequential",
    .type = Type::kBoolean,
    .purpose = Purpose::kBatching,
    .default_value = 0,
    .simulator_only = true,
    .uses = {Use{
        Component::kZookeeperBroker,
        "1: the controller of Kafka up to 1.0, which waits for each ZooKeeper request before the next and moves "
        "partitions one by one in a controlled shutdown. Not a Kafka key: it selects the behaviour of a release."}},
    .history = {DefaultChange{"KAFKA-5642", "1.1", 1,
                              "A new controller pipelines its ZooKeeper reads, and moves the partitions of a stopping "
                              "broker in a batch. Before, it did both one at a time."}},
};

inline constexpr Declaration kZookeeperConnectionTimeout{
    .name = "zookeeper.connection.timeout.ms",
    .type = Type::kMilliseconds,
    .purpose = Purpose::kConnection,
    .default_value = -1,
    .min = -1,
    .max = kDayMs,
    .uses = {Use{Component::kZookeeperBroker,
                 "Time that a starting broker waits for ZooKeeper before it exits. -1: the session timeout."}},
};

}  // namespace kraftsim::keys
