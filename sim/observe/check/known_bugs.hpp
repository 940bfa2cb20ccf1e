// The table of known bugs in Apache Kafka's Raft client, controller and replication, by release.
// known_bugs/detector.hpp has their signatures, and docs/kafka_bugs.md their triggers and workarounds.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace kraftsim::check {

enum class KnownBugId : std::uint8_t {
  kStaleVoterSet,
  kStaleVoterSetAfterSnapshot,
  kVoterSetPruned,
  kCommitBeforeFsync,
  kObserverBusyLoop,
  kFetchTimeoutBusyLoop,
  kWipedLeaderHalts,
  kUnknownLeaderEndpointHalts,
  kUnattachedFetchHalts,
  kRemovedVoterAckHalts,
  kRemovedVoterCannotStart,
  kRemovedLeaderKeepsLeading,
  kStaleTopicDeletion,
  kDeletedTopicKeepsConfig,
  kTwoVoterDeadlock,
  kNewVoterRejectsPreVotes,
  kStaleElrIndex,
  kStaleDirectoryIndex,
  kRemovedReplicaInElr,
  kPaddedMinIsr,
  kLostScramCredentials,
  kSnapshotFetchStalls,
  kAutoJoinStalls,
  kUncleanCancellation,
  kFailedDirectoryLeads,
  kUnknownTypeInSnapshot,
  kLostBootstrapRecords,
  kUnboundedPartitionCount,
  kPartitionCountOverflow,
  kMigrationZnodeOverwritten,
  kSecondFetchInFlight,
  kVoterIgnoresBootstrapServers,
  kDeadBrokerNotFenced,
  kObserverIgnoresLeader,
  kDeletedTopicReturns,
  kClearElrAfterDeletionHalts,
  kFencedLeaderElected,
  kUpdateVoterBusyLoop,
  kRegistrationNotRetried,
  kSuccessWithErrorMessage,
  kRejectedAclsRemain,
  kAddedLeaderCountedAsUnclean,
  kPolicyFailureDeposesController,
  kFollowerStuckAfterDeletion,
  kEmptyReplicaElected,
  kHighWatermarkInsideBatch,
  kTimestampNotFoundAfterDeletion,
  kRemovedReplicaBlocksElection,
  kReplacedDiskNotElected,
  kLargeIndexPreventsStart,
  kStaleLeaderAtStart,
  kClearedElrBlocksElection,
  kDeletedRecordsReturn,
  kIsrExpansionForgotten,
  kHighWatermarkStopsFollower,
  kLateHeartbeatUnfences,
  kControllerMetricsDrift,
  kFollowerMissesHighWatermark,
  kRecreatedTopicKeepsStartOffset,
  kRaisedMinIsrUnknownToLeader,
  kFullIndexStopsFollower,
  kLateRegistrationLocksOut,
};

enum class BugEvidence : std::uint8_t {
  kOrdinaryProcesses,  // reproduced on Kafka processes outside the simulator
  kUpstreamTicket,     // Kafka's developers have acknowledged and fixed it
  kSimulationOnly,
};

/// The releases from `first` to `last`. An empty `last` means that no release has a fix. A `first` that the
/// engine cannot run is taken from Kafka's source.
struct ReleaseRange {
  std::string_view first{};
  std::string_view last{};
};

struct KnownBug {
  KnownBugId id{};
  std::string_view name{};       // "stale_voter_set", or a ticket such as "KAFKA-19605"
  std::string_view summary{};    // one sentence
  std::string_view invariant{};  // the one that detects it first
  std::vector<ReleaseRange> releases{};
  /// It can commit wrong metadata or lose some. KnownBugHit::affects_safety says whether it did so in a run.
  bool affects_safety = false;
  BugEvidence evidence = BugEvidence::kSimulationOnly;
  std::string_view scenario{};  // the built-in scenario that reproduces it; empty if only swarms do
  /// The native engine models the affected code with the bug.
  bool is_native = false;
  /// A run cannot be checked further after it, although no metadata are wrong.
  bool ends_run = false;
};

/// In the order of `KnownBugId`.
[[nodiscard]] std::span<const KnownBug> known_bugs();
[[nodiscard]] const KnownBug& known_bug(KnownBugId id);

/// `release` is as the engine reports it. A snapshot build or an unknown release has only the bugs without a fix.
[[nodiscard]] bool affects(const KnownBug& bug, std::string_view release);
/// "known Kafka bug NAME".
[[nodiscard]] std::string bug_label(std::string_view name);
/// "3.9.0", "4.1.0 to 4.1.2" or "3.9.0 and later".
[[nodiscard]] std::string affected_releases(const KnownBug& bug);
/// "ordinary Kafka processes", "upstream ticket" or "simulation only".
[[nodiscard]] std::string line(BugEvidence evidence);

}  // namespace kraftsim::check
