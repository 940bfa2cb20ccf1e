// The keys of replication, producers and consumers, which are the same in every metadata mode.
// Defaults are those of Kafka 4.x (ReplicationConfigs, ProducerConfig, ConsumerConfig).
#pragma once

#include "sim/model/spec/keys/declaration.hpp"

namespace kraftsim::keys {

inline constexpr Declaration kReplicaLagTimeMax{
    .name = "replica.lag.time.max.ms",
    .type = Type::kMilliseconds,
    .purpose = Purpose::kFailureDetection,
    .default_value = 30'000,
    .min = 1,
    .max = kIntMax,
    .uses = {Use{
        Component::kReplication,
        "A follower that has not caught up for this long leaves the ISR. The leader checks at half this interval."}},
    .history = {DefaultChange{"KIP-537", "2.5", 10'000,
                              "A follower can lag for 30 s instead of 10 s before it leaves the ISR, so producers with "
                              "acks=all wait longer for a failed follower."}},
};

inline constexpr Declaration kReplicaFetchWaitMax{
    .name = "replica.fetch.wait.max.ms",
    .type = Type::kMilliseconds,
    .purpose = Purpose::kBatching,
    .default_value = 500,
    .min = 0,
    .max = kIntMax,
    .uses = {Use{Component::kReplication,
                 "How long this broker's replica fetches wait at the leader for new records."}},
};

inline constexpr Declaration kReplicaFetchBackoff{
    .name = "replica.fetch.backoff.ms",
    .type = Type::kMilliseconds,
    .purpose = Purpose::kBackoff,
    .default_value = 1000,
    .min = 0,
    .max = kIntMax,
    .uses = {Use{Component::kReplication, "Delay before a follower retries a failed fetch."}},
};

inline constexpr Declaration kReplicaSocketTimeout{
    .name = "replica.socket.timeout.ms",
    .type = Type::kMilliseconds,
    .purpose = Purpose::kConnection,
    .default_value = 30'000,
    .min = 1,
    .max = kIntMax,
    .uses = {Use{Component::kReplication,
                 "How long a follower waits for the connection when it reconnects to a leader."}},
};

inline constexpr Declaration kRequestTimeout{
    .name = "request.timeout.ms",
    .type = Type::kMilliseconds,
    .purpose = Purpose::kRequestTimeout,
    .default_value = 30'000,
    .min = 1,
    .max = kIntMax,
    .uses = {Use{Component::kReplication,
                 "How long a follower waits for a Fetch response, and a ZooKeeper-mode controller for a broker's "
                 "response."},
             Use{Component::kClient,
                 "Java: how long a client waits for a response before it closes the connection, refreshes its metadata "
                 "and retries. librdkafka: only how long the leader waits for its followers."}},
};

inline constexpr Declaration kReplicaStrictMinIsr{
    .name = "replica.strict.min.isr",
    .type = Type::kBoolean,
    .purpose = Purpose::kDurability,
    .default_value = 1,
    .simulator_only = true,
    .uses = {Use{Component::kReplication,
                 "The high watermark stops below min.insync.replicas, which is capped at the replication factor "
                 "(KAFKA-15583, Kafka 3.7). Not a Kafka key: it selects the behaviour of a release."}},
    .history = {DefaultChange{
        "KAFKA-15583", "3.7", 0,
        "The high watermark stops while the ISR is below min.insync.replicas, which is capped at the replication "
        "factor. Before, consumers kept reading, and a topic with too few replicas rejected every acks=all write."}},
};

inline constexpr Declaration kDeliveryTimeout{
    .name = "delivery.timeout.ms",
    .type = Type::kMilliseconds,
    .purpose = Purpose::kRequestTimeout,
    .default_value = 120'000,
    .min = 1,
    .max = kIntMax,
    .since = "2.1",
    .uses = {Use{Component::kClient,
                 "A producer fails records that are not acknowledged in this time. The default is raised to "
                 "request.timeout.ms if that is longer."}},
    .history = {DefaultChange{
        "KIP-91", "2.1", 30'000,
        "Records that cannot be sent fail after 120 s. Before, they failed after request.timeout.ms."}},
};

inline constexpr Declaration kMetadataMaxAge{
    .name = "metadata.max.age.ms",
    .type = Type::kMilliseconds,
    .purpose = Purpose::kDiscovery,
    .default_value = 300'000,
    .min = 0,
    .max = kIntMax,
    .uses = {Use{Component::kClient,
                 "Java: a client refreshes its metadata at this interval even if no request fails."}},
};

inline constexpr Declaration kFetchMaxWait{
    .name = "fetch.max.wait.ms",
    .type = Type::kMilliseconds,
    .purpose = Purpose::kBatching,
    .default_value = 500,
    .min = 0,
    .max = kIntMax,
    .uses = {Use{Component::kClient, "Java: how long a consumer's fetch waits at the leader for records."}},
};

inline constexpr Declaration kRetryBackoffMax{
    .name = "retry.backoff.max.ms",
    .type = Type::kMilliseconds,
    .purpose = Purpose::kBackoff,
    .default_value = 1000,
    .min = 1,
    .max = kIntMax,
    .since = "3.7",
    .uses = {Use{Component::kClient,
                 "Upper limit of the retry backoff, which starts at 100 ms and doubles (KIP-580, Kafka 3.7)."}},
    .history = {DefaultChange{"KIP-580", "3.7", 100,
                              "Client retry backoff grows from 100 ms to 1 s. Before, it was constant."}},
};

inline constexpr Declaration kRetries{
    .name = "retries",
    .type = Type::kCount,
    .purpose = Purpose::kBackoff,
    .default_value = kIntMax,
    .min = 0,
    .max = kIntMax,
    .uses = {Use{Component::kClient,
                 "How often a producer sends records again after an error or a lost response, before it fails them."}},
    .history = {DefaultChange{
        "KIP-91", "2.1", 0,
        "A producer retries until delivery.timeout.ms. Before, its records failed at the first error."}},
};

inline constexpr Declaration kMetadataRecoveryStrategy{
    .name = "metadata.recovery.strategy",
    .type = Type::kChoice,
    .purpose = Purpose::kDiscovery,
    .default_value = 1,
    .choices = {"none", "rebootstrap"},
    .since = "3.8",
    .uses = {Use{Component::kClient,
                 "rebootstrap: a client that can reach none of the brokers in its last Metadata response returns to "
                 "its bootstrap servers, which are all brokers. none: it waits for one of the brokers that it knows."}},
    .history = {DefaultChange{
        "KIP-1102", "4.0", 0,
        "A client that can reach none of the brokers in its metadata returns to its bootstrap servers. Before, it "
        "waited for one of those brokers, unless metadata.recovery.strategy was set (KIP-899, from 3.8)."}},
};

inline constexpr Declaration kClientLeaderDiscovery{
    .name = "client.leader.discovery",
    .type = Type::kBoolean,
    .purpose = Purpose::kDiscovery,
    .default_value = 1,
    .simulator_only = true,
    .uses = {Use{Component::kClient,
                 "A client learns of a new leader from an error response and retries there at once (KIP-951, Kafka "
                 "3.7). Not a Kafka key: it selects the behaviour of a release."}},
    .history = {DefaultChange{"KIP-951", "3.7", 0,
                              "Clients learn of a new leader from the error response and retry at once. Before, they "
                              "backed off and refreshed their metadata."}},
};

}  // namespace kraftsim::keys
