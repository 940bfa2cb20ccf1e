// The keys of the Raft quorum and the metadata log.
// Defaults are those of Kafka 4.x (QuorumConfig, KRaftConfigs).
#pragma once

#include "sim/model/spec/keys/declaration.hpp"

namespace kraftsim::keys {

inline constexpr Declaration kQuorumElectionTimeout{
    .name = "controller.quorum.election.timeout.ms",
    .type = Type::kMilliseconds,
    .purpose = Purpose::kElection,
    .default_value = 1000,
    .min = 1,
    .max = kDayMs,
    .uses = {Use{Component::kRaft,
                 "Time that a voter without a leader waits before it starts an election. Randomised between one and "
                 "two times this value."}},
};

inline constexpr Declaration kQuorumFetchTimeout{
    .name = "controller.quorum.fetch.timeout.ms",
    .type = Type::kMilliseconds,
    .purpose = Purpose::kFailureDetection,
    .default_value = 2000,
    .min = 1,
    .max = kDayMs,
    .uses = {Use{Component::kRaft,
                 "Time without a Fetch response after which a follower considers its leader failed. A leader resigns "
                 "after 1.5 times this value without fetches from a majority."}},
};

inline constexpr Declaration kQuorumElectionBackoffMax{
    .name = "controller.quorum.election.backoff.max.ms",
    .type = Type::kMilliseconds,
    .purpose = Purpose::kElection,
    .default_value = 1000,
    .min = 0,
    .max = kDayMs,
    .uses = {Use{Component::kRaft,
                 "Maximum election backoff of a voter that is not a resigning leader's preferred successor."}},
};

inline constexpr Declaration kQuorumRequestTimeout{
    .name = "controller.quorum.request.timeout.ms",
    .type = Type::kMilliseconds,
    .purpose = Purpose::kRequestTimeout,
    .default_value = 2000,
    .min = 1,
    .max = kDayMs,
    .uses = {Use{Component::kRaft, "Timeout of a Raft request."}},
};

inline constexpr Declaration kQuorumRetryBackoff{
    .name = "controller.quorum.retry.backoff.ms",
    .type = Type::kMilliseconds,
    .purpose = Purpose::kBackoff,
    .default_value = 20,
    .min = 0,
    .max = kDayMs,
    .uses = {Use{Component::kRaft, "Delay before a failed Raft request is retried."}},
};

inline constexpr Declaration kQuorumAppendLinger{
    .name = "controller.quorum.append.linger.ms",
    .type = Type::kMilliseconds,
    .purpose = Purpose::kBatching,
    .default_value = 25,
    .min = 0,
    .max = kDayMs,
    .uses = {Use{Component::kRaft,
                 "Time for which the leader accumulates records before it appends them as one batch."}},
};

inline constexpr Declaration kQuorumFetchMaxBytes{
    .name = "controller.quorum.fetch.max.bytes",
    .type = Type::kBytes,
    .purpose = Purpose::kBatching,
    .default_value = kMiB,
    .min = 1,
    .max = kGiB,
    .since = "4.3",
    .uses = {Use{Component::kRaft,
                 "Maximum bytes of records in a Fetch response. At least one batch is always returned. Before Kafka "
                 "4.3 the limit is fixed at 8 MiB."}},
    .history = {DefaultChange{
        "KAFKA-19541", "4.3", 8 * kMiB,
        "A Fetch or FetchSnapshot response carries at most 1 MiB of metadata, which is configurable. Before, the limit "
        "was 8 MiB, so a node that was far behind needed fewer round trips to catch up."}},
};

inline constexpr Declaration kQuorumFetchSnapshotMaxBytes{
    .name = "controller.quorum.fetch.snapshot.max.bytes",
    .type = Type::kBytes,
    .purpose = Purpose::kBatching,
    .default_value = kMiB,
    .min = 1,
    .max = kGiB,
    .since = "4.3",
    .uses = {Use{Component::kRaft,
                 "Maximum bytes in a FetchSnapshot response. Before Kafka 4.3 the limit is fixed at 8 MiB."}},
    .history = kQuorumFetchMaxBytes.history,
};

inline constexpr Declaration kQuorumFetchMaxWait{
    .name = "controller.quorum.fetch.max.wait.ms",
    .type = Type::kMilliseconds,
    .purpose = Purpose::kBatching,
    .default_value = 500,
    .min = 0,
    .max = kDayMs,
    .simulator_only = true,
    .uses = {Use{Component::kRaft,
                 "Time that a Fetch waits at the leader for new records (not configurable in Kafka)."}},
};

inline constexpr Declaration kMetadataLogMaxRecordBytesBetweenSnapshots{
    .name = "metadata.log.max.record.bytes.between.snapshots",
    .type = Type::kBytes,
    .purpose = Purpose::kRetention,
    .default_value = 20 * kMiB,
    .min = 1,
    .max = kLongLimit,
    .uses = {Use{Component::kRaft, "Bytes of committed records after which a node generates a snapshot."}},
};

inline constexpr Declaration kMetadataLogMaxSnapshotInterval{
    .name = "metadata.log.max.snapshot.interval.ms",
    .type = Type::kMilliseconds,
    .purpose = Purpose::kRetention,
    .default_value = 3'600'000,
    .min = 0,
    .max = kLongLimit,
    .since = "3.4",
    .uses = {Use{
        Component::kRaft,
        "Time after which a node generates a snapshot if there are new records. 0 disables time-based snapshots."}},
};

inline constexpr Declaration kMetadataMaxRetentionBytes{
    .name = "metadata.max.retention.bytes",
    .type = Type::kBytes,
    .purpose = Purpose::kRetention,
    .default_value = 100 * kMiB,
    .min = -1,
    .max = kLongLimit,
    .uses = {Use{Component::kRaft,
                 "Size of log and snapshots above which old snapshots are deleted, with the log up to the next "
                 "snapshot. -1: no limit."}},
    .history = {DefaultChange{"KAFKA-14393", "3.4", -1,
                              "Old snapshots are deleted when the metadata log and its snapshots exceed 100 MiB. "
                              "Before, only their age counted."}},
};

inline constexpr Declaration kMetadataMaxRetentionTime{
    .name = "metadata.max.retention.ms",
    .type = Type::kMilliseconds,
    .purpose = Purpose::kRetention,
    .default_value = 7 * kDayMs,
    .min = -1,
    .max = kLongLimit,
    .uses = {Use{Component::kRaft,
                 "A snapshot whose last record is older than this is deleted, with the log up to the next snapshot. "
                 "-1: no limit."}},
};

inline constexpr Declaration kMetadataLogSegmentBytes{
    .name = "metadata.log.segment.bytes",
    .type = Type::kBytes,
    .purpose = Purpose::kRetention,
    .default_value = kGiB,
    .min = 8 * kMiB,
    .max = kIntMax,
    .uses = {Use{Component::kRaft,
                 "Maximum size of a metadata log segment. Retention never deletes the active segment. Only affects the "
                 "space used on a disk with a size."}},
};

inline constexpr Declaration kMetadataLogSegmentTime{
    .name = "metadata.log.segment.ms",
    .type = Type::kMilliseconds,
    .purpose = Purpose::kRetention,
    .default_value = 7 * kDayMs,
    .min = 1,
    .max = kLongLimit,
    .uses = {Use{Component::kRaft,
                 "Age at which a metadata log segment is rolled. On the native engine, it only affects the space "
                 "used on a disk with a size."}},
};

inline constexpr Declaration kMetadataLogCleanInterval{
    .name = "metadata.log.clean.interval.ms",
    .type = Type::kMilliseconds,
    .purpose = Purpose::kRetention,
    .default_value = 60'000,
    .min = 1,
    .max = kDayMs,
    .simulator_only = true,
    .uses = {Use{Component::kRaft, "Interval between retention checks (not configurable in Kafka)."}},
};

inline constexpr Declaration kQuorumFetchHighWatermark{
    .name = "controller.quorum.fetch.high.watermark",
    .type = Type::kBoolean,
    .purpose = Purpose::kBatching,
    .default_value = 1,
    .simulator_only = true,
    .uses = {Use{Component::kRaft,
                 "1: a Fetch includes the known high watermark and completes immediately if the leader has a newer one "
                 "(KIP-1166, Kafka 4.1). Not a Kafka key: it selects the behaviour of a release."}},
    .history = {DefaultChange{"KIP-1166", "4.1", 0,
                              "Followers and brokers learn of a commit immediately. Before, they learned of it with "
                              "the next record, so brokers took over partition leadership up to half a second later."}},
};

inline constexpr Declaration kQuorumAutoJoinEnable{
    .name = "controller.quorum.auto.join.enable",
    .type = Type::kBoolean,
    .purpose = Purpose::kMembership,
    .default_value = 0,
    .since = "4.2",
    .uses = {Use{Component::kKraftController,
                 "true: an observer controller asks to join the voters, replacing any entry with its previous "
                 "directory id (KIP-853)."}},
};

inline constexpr Declaration kQuorumCheckQuorum{
    .name = "controller.quorum.check.quorum",
    .type = Type::kBoolean,
    .purpose = Purpose::kFailureDetection,
    .default_value = 1,
    .simulator_only = true,
    .uses = {Use{Component::kKraftController,
                 "1: a leader resigns when a majority has not fetched for 1.5 fetch timeouts (KAFKA-15489, Kafka 3.7). "
                 "Not a Kafka key: it selects the behaviour of a release."}},
    .history = {DefaultChange{"KAFKA-15489", "3.7", 0,
                              "A leader resigns if a majority stops fetching from it. Before, an isolated leader "
                              "remained the active controller on its side until the network partition healed."}},
};

inline constexpr Declaration kQuorumPreVote{
    .name = "controller.quorum.pre.vote",
    .type = Type::kBoolean,
    .purpose = Purpose::kElection,
    .default_value = 1,
    .simulator_only = true,
    .uses = {Use{Component::kKraftController,
                 "1: a voter runs a pre-vote before it starts a new epoch (KIP-996, Kafka 4.0). Not a Kafka key: it "
                 "selects the behaviour of a release."}},
    .history = {DefaultChange{
        "KIP-996", "4.0", 0,
        "A voter runs a pre-vote before it starts a new epoch. Before, a voter that could not reach a healthy leader "
        "deposed it. Also, when one of three controllers failed, the other two became candidates together and split "
        "the vote, which added a second to the failover (14 of 14 trials on Kafka 3.9.1)."}},
};

inline constexpr Declaration kQuorumCandidateBackoff{
    .name = "controller.quorum.candidate.backoff",
    .type = Type::kBoolean,
    .purpose = Purpose::kElection,
    .default_value = 0,
    .simulator_only = true,
    .uses = {Use{Component::kKraftController,
                 "1: a candidate that lost retries after an exponential backoff of at most "
                 "controller.quorum.election.backoff.max.ms; 0: it retries when its election timeout expires "
                 "(KAFKA-18345, Kafka 4.1). Not a Kafka key: it selects the behaviour of a release."}},
    .history = {DefaultChange{"KAFKA-18345", "4.1", 1,
                              "A candidate rejected by a majority waits for the rest of its election timeout. Before, "
                              "it retried after a backoff of initially 0 to 100 ms, which resolved split votes among "
                              "five voters sooner but occasionally not at all."}},
};

inline constexpr Declaration kQuorumBeginEpochSilentOnly{
    .name = "controller.quorum.begin.epoch.silent.only",
    .type = Type::kBoolean,
    .purpose = Purpose::kElection,
    .default_value = 1,
    .simulator_only = true,
    .uses = {Use{Component::kKraftController,
                 "1: the leader repeats BeginQuorumEpoch only to voters that do not fetch; 0: to all voters "
                 "(KAFKA-16926, Kafka 4.2). Not a Kafka key: it selects the behaviour of a release."}},
    .history = {DefaultChange{
        "KAFKA-16926", "4.2", 0,
        "The leader repeats BeginQuorumEpoch only to voters that do not fetch. Before, it sent it to all voters."}},
};

}  // namespace kraftsim::keys
