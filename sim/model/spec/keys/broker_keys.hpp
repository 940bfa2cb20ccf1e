// The keys of a broker's lifecycle, connections and log recovery.
// Defaults are those of Kafka 4.x (ServerConfigs, ServerLogConfigs, LogConfig).
#pragma once

#include "sim/model/spec/keys/declaration.hpp"

namespace kraftsim::keys {

inline constexpr std::int64_t kKernelConnectTimeoutMs = 131'000;  // Linux, with the default tcp_syn_retries

inline constexpr Declaration kInitialBrokerRegistrationTimeout{
    .name = "initial.broker.registration.timeout.ms",
    .type = Type::kMilliseconds,
    .purpose = Purpose::kMembership,
    .default_value = 60'000,
    .min = 1,
    .max = kDayMs,
    .uses = {Use{Component::kKraftBroker, "A broker exits if it cannot register within this time."}},
};

inline constexpr Declaration kLogDirFailureTimeout{
    .name = "log.dir.failure.timeout.ms",
    .type = Type::kMilliseconds,
    .purpose = Purpose::kFailureDetection,
    .default_value = 30'000,
    .min = 1,
    .max = kDayMs,
    .since = "3.8",
    .uses = {Use{Component::kKraftBroker,
                 "A broker exits if it cannot report a failed log directory to the controller within this time."}},
};

inline constexpr Declaration kControllerSocketTimeout{
    .name = "controller.socket.timeout.ms",
    .type = Type::kMilliseconds,
    .purpose = Purpose::kRequestTimeout,
    .default_value = 30'000,
    .min = 1,
    .max = kDayMs,
    .uses =
        {Use{Component::kKraftBroker,
             "Timeout of each request to the controller, such as a forwarded request or AlterPartition. The broker "
             "then looks up the active controller and retries."},
         Use{Component::kZookeeperBroker,
             "How long a broker waits for the response to ControlledShutdown or AlterPartition before it retries."}},
};

inline constexpr Declaration kControlledShutdownEnable{
    .name = "controlled.shutdown.enable",
    .type = Type::kBoolean,
    .purpose = Purpose::kShutdown,
    .default_value = 1,
    .uses = {Use{Component::kKraftBroker,
                 "true: a stopping broker waits up to 5 minutes for the controller to move its leaders; false: it "
                 "exits at once, and they move when its session expires."},
             Use{Component::kZookeeperBroker,
                 "true: a stopping broker asks the controller to move its leaders first; false: they move after it has "
                 "closed its logs and its session."}},
};

inline constexpr Declaration kSocketConnectionSetupTimeout{
    .name = "socket.connection.setup.timeout.ms",
    .type = Type::kMilliseconds,
    .purpose = Purpose::kConnection,
    .default_value = 10'000,
    .min = 1,
    .max = kDayMs,
    .since = "2.7",
    .uses = {Use{Component::kNetwork,
                 "Timeout of a connection attempt; replaces the network's setup_timeout for this node. It doubles "
                 "after each failed attempt, including a refused one."},
             Use{Component::kClient,
                 "Timeout of a connection attempt. The Java client doubles it after each failed attempt. librdkafka "
                 "does not, and its default is 30 s."}},
    .history = {DefaultChange{"KIP-601", "2.7", kKernelConnectTimeoutMs,
                              "Brokers and clients abandon a connection attempt after 10 s at first. Before, only the "
                              "operating system or a request timeout ended it."}},
};

inline constexpr Declaration kSocketConnectionSetupTimeoutMax{
    .name = "socket.connection.setup.timeout.max.ms",
    .type = Type::kMilliseconds,
    .purpose = Purpose::kConnection,
    .default_value = 30'000,
    .min = 1,
    .max = kDayMs,
    .since = "2.7",
    .uses = {Use{Component::kNetwork, "Upper limit of the connection setup timeout."}},
    .history = {kSocketConnectionSetupTimeout.history[0],
                DefaultChange{"apache/kafka#10306", "2.8", 127'000,
                              "The connection setup timeout grows to at most 30 s. Before, it grew to 127 s."}},
};

inline constexpr Declaration kConnectionsMaxIdle{
    .name = "connections.max.idle.ms",
    .type = Type::kMilliseconds,
    .purpose = Purpose::kConnection,
    .default_value = 600'000,
    .min = -1,
    .max = 365 * kDayMs,
    .uses = {Use{Component::kNetwork,
                 "A connection that has not been used for this long is closed, so the next request needs a new one. "
                 "-1: never."}},
};

inline constexpr Declaration kNumRecoveryThreadsPerDataDir{
    .name = "num.recovery.threads.per.data.dir",
    .type = Type::kCount,
    .purpose = Purpose::kLogLoading,
    .default_value = 2,
    .min = 1,
    .max = kIntMax,
    .uses = {Use{Component::kRecovery, "Threads per log directory that load and recover logs at start-up."}},
    .history = {DefaultChange{"KIP-1030", "4.0", 1,
                              "Two threads per log directory load and recover logs at start-up. Before, one did."}},
};

inline constexpr Declaration kNumReplicaFetchers{
    .name = "num.replica.fetchers",
    .type = Type::kCount,
    .purpose = Purpose::kCatchUp,
    .default_value = 1,
    .min = 1,
    .max = kIntMax,
    .uses = {Use{Component::kRecovery, "Fetcher threads per leader, which limit the speed of a catch-up."}},
};

inline constexpr Declaration kLogSegmentBytes{
    .name = "log.segment.bytes",
    .type = Type::kBytes,
    .purpose = Purpose::kLogLoading,
    .default_value = kGiB,
    .min = 14,
    .max = kIntMax,
    .uses = {Use{Component::kRecovery,
                 "Segment size of topic logs. After an unclean shutdown, the active segment of every log is validated. "
                 "From Kafka 4.1, a broker requires at least 1 MiB."}},
};
/// A broker of this series or a later one does not start with smaller segments (KIP-1030).
inline constexpr std::string_view kFirstReleaseWithLargeSegments = "4.1";
inline constexpr std::int64_t kSmallestLargeSegment = kMiB;

inline constexpr Declaration kReplicaSocketReceiveBufferBytes{
    .name = "replica.socket.receive.buffer.bytes",
    .type = Type::kBytes,
    .purpose = Purpose::kCatchUp,
    .default_value = 65'536,
    .min = -1,
    .max = kIntMax,
    .uses = {Use{Component::kRecovery,
                 "A fetcher thread receives at most this much per round trip; -1 lets the operating system size the "
                 "buffer."}},
};

inline constexpr Declaration kSocketSendBufferBytes{
    .name = "socket.send.buffer.bytes",
    .type = Type::kBytes,
    .purpose = Purpose::kCatchUp,
    .default_value = 102'400,
    .min = -1,
    .max = kIntMax,
    .uses = {Use{Component::kRecovery,
                 "A leader sends a fetcher thread at most twice this much per round trip, because Linux doubles the "
                 "value; -1 lets the operating system size the buffer."}},
};

inline constexpr Declaration kBrokerBindsWhenReady{
    .name = "broker.binds.when.ready",
    .type = Type::kBoolean,
    .purpose = Purpose::kConnection,
    .default_value = 1,
    .simulator_only = true,
    .uses = {Use{Component::kKraftBroker,
                 "A starting broker fails a port probe until it is unfenced (KAFKA-14658, Kafka 3.5). Not a Kafka key: "
                 "it selects the behaviour of a release."}},
    .history = {DefaultChange{"KAFKA-14658", "3.5", 0,
                              "A broker binds its listeners once it is unfenced. Before, it bound them before it "
                              "registered and loaded its logs, and passed a port probe meanwhile."}},
};

inline constexpr Declaration kBrokerHeartbeatTimeout{
    .name = "broker.heartbeat.timeout.ms",
    .type = Type::kMilliseconds,
    .purpose = Purpose::kRequestTimeout,
    .default_value = 0,
    .min = -1,
    .max = kDayMs,
    .simulator_only = true,
    .uses = {Use{Component::kKraftBroker,
                 "Timeout of a heartbeat or registration request. 0: broker.heartbeat.interval.ms (KAFKA-19294, Kafka "
                 "4.1); -1: half of broker.session.timeout.ms (KAFKA-14392, Kafka 3.4). Not a Kafka key: it selects "
                 "the behaviour of a release."}},
    .history = {DefaultChange{
                    "KAFKA-14392",
                    "3.4",
                    30'000,
                    "A heartbeat to an unresponsive controller is retried after half the session timeout. Before, it "
                    "was retried after 30 s, by which time the new controller had fenced the broker.",
                    {"3.3.2"}},
                DefaultChange{
                    "KAFKA-19294",
                    "4.1",
                    -1,
                    "A heartbeat without a response is retried after one heartbeat interval (2 s). Before, it was "
                    "retried after half the session timeout, so two lost heartbeats expired the session.",
                    {"3.9.2", "4.0.1"}}},
};

}  // namespace kraftsim::keys
