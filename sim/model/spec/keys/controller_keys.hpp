// The keys of the controller: broker sessions, partition leadership and migration.
// Defaults are those of Kafka 4.x (KRaftConfigs, ReplicationConfigs).
#pragma once

#include "sim/model/spec/keys/declaration.hpp"

namespace kraftsim::keys {

inline constexpr Declaration kBrokerSessionTimeout{
    .name = "broker.session.timeout.ms",
    .type = Type::kMilliseconds,
    .purpose = Purpose::kSessionTimeout,
    .default_value = 9000,
    .min = 1,
    .max = kDayMs,
    .uses = {Use{Component::kKraftController, "Time without a heartbeat after which a broker is fenced."},
             Use{Component::kKraftBroker,
                 "Read only by controllers, but commonly set to the same value on all nodes."}},
};

inline constexpr Declaration kBrokerHeartbeatInterval{
    .name = "broker.heartbeat.interval.ms",
    .type = Type::kMilliseconds,
    .purpose = Purpose::kFailureDetection,
    .default_value = 2000,
    .min = 1,
    .max = kDayMs,
    .uses = {Use{Component::kKraftController,
                 "A heartbeat that is queued at the controller for more than half of this interval is not processed."},
             Use{Component::kKraftBroker,
                 "Delay between a heartbeat response and the next heartbeat. Also the timeout of a heartbeat."}},
};

inline constexpr Declaration kMetadataMaxIdleInterval{
    .name = "metadata.max.idle.interval.ms",
    .type = Type::kMilliseconds,
    .purpose = Purpose::kBatching,
    .default_value = 500,
    .min = 0,
    .max = kDayMs,
    .uses = {Use{Component::kKraftController,
                 "Interval at which the active controller writes a NoOpRecord. 0 disables it."}},
};

inline constexpr Declaration kMinInsyncReplicas{
    .name = "min.insync.replicas",
    .type = Type::kCount,
    .purpose = Purpose::kDurability,
    .default_value = 1,
    .min = 1,
    .max = 1000,
    .uses = {Use{Component::kKraftController,
                 "With eligible leader replicas (KIP-966), the first active controller's value becomes the cluster "
                 "default and overrides the brokers' values. If a scenario omits it, the first broker's is used."},
             Use{Component::kReplication,
                 "A partition with fewer in-sync replicas rejects acks=all writes. Since Kafka 3.7 its high watermark "
                 "also stops advancing."}},
};

inline constexpr Declaration kEligibleLeaderReplicasVersion{
    .name = "eligible.leader.replicas.version",
    .type = Type::kFeatureLevel,
    .purpose = Purpose::kDurability,
    .default_value = 1,
    .min = 0,
    .max = 1,
    .since = "4.0",
    .uses = {Use{Component::kKraftController,
                 "Feature level of eligible leader replicas. Clusters formatted before Kafka 4.1 have 0."}},
    .history = {DefaultChange{
        "KIP-966", "4.1", 0,
        "Replicas that left the ISR while it was below min.insync.replicas remain eligible for leadership. Before, the "
        "partition waited for the last ISR member. Applies to new clusters; opt-in in 4.0."}},
};

inline constexpr Declaration kUncleanLeaderElectionEnable{
    .name = "unclean.leader.election.enable",
    .type = Type::kBoolean,
    .purpose = Purpose::kDurability,
    .default_value = 0,
    .uses = {Use{Component::kKraftController,
                 "true: if no replica with all records is alive, any other replica can be elected, and the records "
                 "that it lacks are lost."},
             Use{Component::kZookeeperBroker,
                 "true: if no in-sync replica is alive, the controller elects another replica, and records can be "
                 "lost. The value of the broker that is the controller applies."}},
};

inline constexpr Declaration kAutoLeaderRebalanceEnable{
    .name = "auto.leader.rebalance.enable",
    .type = Type::kBoolean,
    .purpose = Purpose::kLeaderBalance,
    .default_value = 1,
    .uses = {Use{Component::kKraftController, "true: the controller moves leadership back to the preferred replicas."},
             Use{Component::kZookeeperBroker, "true: the controller moves leadership back to the preferred replicas."}},
};

inline constexpr Declaration kLeaderImbalanceCheckInterval{
    .name = "leader.imbalance.check.interval.seconds",
    .type = Type::kSeconds,
    .purpose = Purpose::kLeaderBalance,
    .default_value = 300,
    .min = 1,
    .max = 86'400,
    .uses = {Use{Component::kKraftController,
                 "Period of the preferred leader election. Up to Kafka 3.9 it starts when a partition loses its "
                 "preferred leader."},
             Use{Component::kZookeeperBroker,
                 "Period of the preferred leader election. A new controller first checks after 5 s."}},
};

inline constexpr Declaration kUncleanLeaderElectionInterval{
    .name = "unclean.leader.election.interval.ms",
    .type = Type::kMilliseconds,
    .purpose = Purpose::kDurability,
    .default_value = 300'000,
    .min = 1,
    .max = kDayMs,
    .since = "3.9",
    .uses = {Use{Component::kKraftController,
                 "Period of the unclean leader election for partitions that were already offline when "
                 "unclean.leader.election.enable was set."}},
};

inline constexpr Declaration kSessionsOutliveFencing{
    .name = "controller.sessions.outlive.fencing",
    .type = Type::kBoolean,
    .purpose = Purpose::kFailureDetection,
    .default_value = 1,
    .simulator_only = true,
    .uses = {Use{Component::kKraftController,
                 "1: a broker that shut down cleanly can register again only when its session expires; 0: immediately "
                 "(KAFKA-17793, Kafka 4.0). Not a Kafka key: it selects the behaviour of a release."}},
    .history = {DefaultChange{"KAFKA-17793", "4.0", 0,
                              "A broker's session outlives its clean shutdown: if it restarts within 9 s, it cannot "
                              "register until the session expires. Before, it registered immediately."}},
};

inline constexpr Declaration kSessionsProlongedByLateHeartbeats{
    .name = "controller.sessions.prolonged.by.late.heartbeats",
    .type = Type::kBoolean,
    .purpose = Purpose::kFailureDetection,
    .default_value = 1,
    .simulator_only = true,
    .uses = {Use{
        Component::kKraftController,
        "1: a heartbeat that timed out in an overloaded controller's queue still extends the broker's session; 0: it "
        "is ignored (KAFKA-15019, Kafka 3.5). Not a Kafka key: it selects the behaviour of a release."}},
    .history = {DefaultChange{"KAFKA-15019", "3.5", 0,
                              "An overloaded controller treats late heartbeats as evidence that brokers are alive. "
                              "Before, it fenced all of them."}},
};

inline constexpr Declaration kSessionsBeginForFenced{
    .name = "controller.sessions.begin.for.fenced",
    .type = Type::kBoolean,
    .purpose = Purpose::kFailureDetection,
    .default_value = 0,
    .simulator_only = true,
    .uses = {Use{Component::kKraftController,
                 "1: a new active controller also creates sessions for fenced brokers, so a returning broker must wait "
                 "for its session to expire; 0: only for unfenced brokers (KAFKA-19130, Kafka 4.1). Not a Kafka key: "
                 "it selects the behaviour of a release."}},
    .history = {DefaultChange{
        "KAFKA-19130", "4.1", 1,
        "After a controller failover, a broker that shut down cleanly can register immediately. Before, it waited for "
        "a 9 s session that the new controller had created for it. This matters most in single-node clusters."}},
};

inline constexpr Declaration kHeedsUncleanElection{
    .name = "controller.heeds.unclean.election",
    .type = Type::kBoolean,
    .purpose = Purpose::kDurability,
    .default_value = 1,
    .simulator_only = true,
    .uses = {Use{Component::kKraftController,
                 "0: unclean.leader.election.enable is ignored (KAFKA-12670, Kafka 3.9). Not a Kafka key: it selects "
                 "the behaviour of a release."}},
    .history = {DefaultChange{
        "KAFKA-12670", "3.9", 0,
        "unclean.leader.election.enable is honoured: if no replica with all records is alive, another is elected. "
        "Before, the partition stayed offline until an administrator ran kafka-leader-election."}},
};

inline constexpr Declaration kControllerPeriodicTasks{
    .name = "controller.periodic.tasks",
    .type = Type::kBoolean,
    .purpose = Purpose::kFailureDetection,
    .default_value = 1,
    .simulator_only = true,
    .uses = {Use{Component::kKraftController,
                 "1: fencing and leader elections run at fixed periods; 0: each is scheduled when it is needed "
                 "(KAFKA-17793, Kafka 4.0). Not a Kafka key: it selects the behaviour of a release."}},
    .history = {DefaultChange{"KAFKA-17793", "4.0", 0,
                              "Sessions are checked eight times per session timeout, and preferred leaders are elected "
                              "every 300 s. Before, a broker was fenced as its session expired, and the 300 s started "
                              "when a partition lost its preferred leader."}},
};

inline constexpr Declaration kReassignmentWaitsForAllReplicas{
    .name = "controller.reassignment.waits.for.all.replicas",
    .type = Type::kBoolean,
    .purpose = Purpose::kMembership,
    .default_value = 0,
    .simulator_only = true,
    .uses = {Use{Component::kKraftController,
                 "1: a reassignment completes when all remaining replicas are in sync; 0: when the added replicas are, "
                 "unless it lowers the replication factor (KAFKA-19975, Kafka 4.3). Not a Kafka key: it selects the "
                 "behaviour of a release."}},
    .history = {DefaultChange{
        "KAFKA-19975", "4.3", 1,
        "A reassignment completes when the added replicas are in sync, unless it lowers the replication factor. "
        "Before, it also waited for replicas that stay, so an offline one blocked it."}},
};

inline constexpr Declaration kReassignmentChecksRemaining{
    .name = "controller.reassignment.checks.remaining.replicas",
    .type = Type::kBoolean,
    .purpose = Purpose::kMembership,
    .default_value = 1,
    .simulator_only = true,
    .uses = {Use{Component::kKraftController,
                 "0: a reassignment never waits for a replica that it has not added (before KAFKA-15665, Kafka 3.8). "
                 "Not a Kafka key: it selects the behaviour of a release."}},
    .history = {DefaultChange{"KAFKA-15665", "3.8", 0,
                              "A reassignment also waits for the replicas that stay, so an offline one blocks it."}},
};

inline constexpr std::string_view kDefaultReplicationText =
    "The replication factor of a create_topic or create_topics that states none. It does not apply to cluster.topics.";
inline constexpr Declaration kDefaultReplicationFactor{
    .name = "default.replication.factor",
    .type = Type::kCount,
    .purpose = Purpose::kDurability,
    .default_value = 1,
    .min = 1,
    .max = 32'767,
    .uses = {Use{Component::kKraftController, kDefaultReplicationText},
             Use{Component::kReplication, kDefaultReplicationText}},
};

inline constexpr Declaration kMigrationEnable{
    .name = "zookeeper.metadata.migration.enable",
    .type = Type::kBoolean,
    .purpose = Purpose::kMembership,
    .default_value = 0,
    .uses = {Use{Component::kMigration,
                 "The node takes part in a ZooKeeper to KRaft migration. The migration steps set it; a restart fault "
                 "can set another value to simulate a misconfiguration."}},
};

}  // namespace kraftsim::keys
