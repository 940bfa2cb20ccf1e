// The entries of the table, and the comparison of releases.
#include "sim/check/known_bugs.hpp"

#include <algorithm>

#include "sim/external/releases.hpp"

namespace kraftsim::check {

std::span<const KnownBug> known_bugs() {
  // tidy: allow(static) because it is a constant table.
  static const std::vector<KnownBug> kBugs{
      {.id = KnownBugId::kStaleVoterSet,
       .name = "stale_voter_set",
       .summary = "After a log truncation, a replica misses voter set changes below its former log end offset.",
       .invariant = "VotersMatchLog",
       .releases = {{.first = "3.9.0"}},
       .affects_safety = true,
       .evidence = BugEvidence::kOrdinaryProcesses,
       .scenario = "kafka_bug_stale_voter_set"},
      {.id = KnownBugId::kStaleVoterSetAfterSnapshot,
       .name = "stale_voter_set_after_snapshot",
       .summary = "A replica ignores the voter set of a fetched snapshot that does not end beyond its former log.",
       .invariant = "VotersMatchLog",
       .releases = {{.first = "3.9.0"}},
       .affects_safety = true,
       .evidence = BugEvidence::kOrdinaryProcesses,
       .scenario = "kafka_bug_stale_voter_set_after_snapshot"},
      {.id = KnownBugId::kVoterSetPruned,
       .name = "voter_set_pruned",
       .summary = "A replica has no voter set after it truncates a voter change at the end offset of its snapshot.",
       .invariant = "VotersMatchLog",
       .releases = {{.first = "3.9.0"}},
       .affects_safety = true,
       .evidence = BugEvidence::kOrdinaryProcesses,
       .scenario = "kafka_bug_voter_set_pruned"},
      {.id = KnownBugId::kCommitBeforeFsync,
       .name = "commit_before_fsync",
       .summary = "A single voter commits records before its fsync, so a power failure in between loses them.",
       .invariant = "CommittedIsDurable",
       .releases = {{.first = "3.9.0"}},
       .affects_safety = true,
       .evidence = BugEvidence::kOrdinaryProcesses,
       .scenario = "kafka_bug_commit_before_fsync"},
      {.id = KnownBugId::kObserverBusyLoop,
       .name = "observer_busy_loop",
       .summary = "An observer that starts or votes without a leader polls without waiting after one election timeout.",
       .invariant = "NoBusyLoop",
       .releases = {{.first = "3.9.0"}},
       .evidence = BugEvidence::kSimulationOnly,
       .scenario = "kafka_bug_observer_busy_loop"},
      {.id = KnownBugId::kFetchTimeoutBusyLoop,
       .name = "fetch_timeout_busy_loop",
       .summary = "An observer whose leader has not responded for the fetch timeout polls without waiting.",
       .invariant = "NoBusyLoop",
       .releases = {{.first = "4.2.0"}},
       .evidence = BugEvidence::kSimulationOnly,
       .scenario = "kafka_bug_fetch_timeout_busy_loop"},
      {.id = KnownBugId::kWipedLeaderHalts,
       .name = "wiped_leader_halts",
       .summary = "A leader that restarts on a new disk halts if another node still names it as the leader.",
       .invariant = "NoFatalFault",
       .releases = {{.first = "3.9.0"}},
       .evidence = BugEvidence::kOrdinaryProcesses,
       .scenario = "kafka_bug_wiped_leader_halts"},
      {.id = KnownBugId::kUnknownLeaderEndpointHalts,
       .name = "unknown_leader_endpoint_halts",
       .summary = "A replica halts if a message names a leader outside its voter set without that leader's endpoint.",
       .invariant = "NoFatalFault",
       .releases = {{.first = "3.9.0"}},
       .evidence = BugEvidence::kSimulationOnly,
       .scenario = "kafka_bug_unknown_leader_endpoint_halts"},
      {.id = KnownBugId::kUnattachedFetchHalts,
       .name = "unattached_fetch_halts",
       .summary = "A replica that starts with a leader outside its voter set halts on that leader's Fetch response.",
       .invariant = "NoFatalFault",
       .releases = {{.first = "3.9.0"}},
       .evidence = BugEvidence::kOrdinaryProcesses,
       .scenario = "kafka_bug_unattached_fetch_halts"},
      {.id = KnownBugId::kRemovedVoterAckHalts,
       .name = "removed_voter_ack_halts",
       .summary = "A leader halts on a BeginQuorumEpoch response from a voter that it has removed since the request.",
       .invariant = "NoFatalFault",
       .releases = {{.first = "3.9.0"}},
       .evidence = BugEvidence::kOrdinaryProcesses,
       .scenario = "kafka_bug_removed_voter_ack_halts"},
      {.id = KnownBugId::kRemovedVoterCannotStart,
       .name = "removed_voter_cannot_start",
       .summary = "A voter that is removed in an epoch in which it lost the election halts at every later start.",
       .invariant = "NoFatalFault",
       .releases = {{.first = "4.0.0"}},
       .evidence = BugEvidence::kOrdinaryProcesses,
       .scenario = "kafka_bug_removed_voter_cannot_start"},
      {.id = KnownBugId::kRemovedLeaderKeepsLeading,
       .name = "removed_leader_keeps_leading",
       .summary = "A leader does not resign if the request to remove it times out before the removal is committed.",
       .invariant = "RemovedLeaderResigns",
       .releases = {{.first = "3.9.0"}},
       .evidence = BugEvidence::kOrdinaryProcesses,
       .scenario = "kafka_bug_removed_leader_keeps_leading"},
      {.id = KnownBugId::kStaleTopicDeletion,
       .name = "stale_topic_deletion",
       .summary = "A controller that lags behind rejects the deletion of an existing topic as an unknown topic.",
       .invariant = "MetadataLinearizable",
       .releases = {{.first = "3.9.0"}},
       .evidence = BugEvidence::kSimulationOnly,
       .scenario = "kafka_bug_stale_topic_deletion"},
      {.id = KnownBugId::kDeletedTopicKeepsConfig,
       .name = "deleted_topic_keeps_config",
       .summary = "A deleted topic's configuration survives, and applies to the next topic of that name.",
       .invariant = "ImagesAgree",
       .releases = {{.first = "3.9.0"}},
       .affects_safety = true,
       .evidence = BugEvidence::kOrdinaryProcesses,
       .scenario = "kafka_bug_deleted_topic_keeps_config"},
      {.id = KnownBugId::kTwoVoterDeadlock,
       .name = "two_voter_deadlock",
       .summary = "If only the removed one of two voters has the record of its removal, no leader can be elected.",
       .invariant = "LeaderElected",
       .releases = {{.first = "3.9.0"}},
       .evidence = BugEvidence::kOrdinaryProcesses,
       .scenario = "kafka_bug_two_voter_deadlock"},
      {.id = KnownBugId::kStaleElrIndex,
       .name = "stale_elr_index",
       .summary = "The controller resigns if it registers or unregisters a former ELR member of a deleted topic.",
       .invariant = "NoControllerFault",
       .releases = {{.first = "4.0.0"}},
       .evidence = BugEvidence::kOrdinaryProcesses,
       .scenario = "kafka_bug_stale_elr_index"},
      {.id = KnownBugId::kStaleDirectoryIndex,
       .name = "stale_directory_index",
       .summary = "The controller resigns if a log directory fails that held a deleted partition with an empty ISR.",
       .invariant = "NoControllerFault",
       .releases = {{.first = "4.0.0"}},
       .evidence = BugEvidence::kOrdinaryProcesses,
       .scenario = "kafka_bug_stale_directory_index"},
      {.id = KnownBugId::kRemovedReplicaInElr,
       .name = "removed_replica_in_elr",
       .summary = "An election fails with an exception if a reassignment has removed the last known leader.",
       .invariant = "NoControllerFault",
       .releases = {{.first = "4.0.0"}},
       .evidence = BugEvidence::kOrdinaryProcesses,
       .scenario = "kafka_bug_removed_replica_in_elr"},
      {.id = KnownBugId::kPaddedMinIsr,
       .name = "padded_min_isr",
       .summary =
           "With leading white space in min.insync.replicas, the controller cannot change the topic's partitions.",
       .invariant = "NoControllerFault",
       .releases = {{.first = "3.9.0"}},
       .evidence = BugEvidence::kOrdinaryProcesses,
       .scenario = "kafka_bug_padded_min_isr"},
      {.id = KnownBugId::kLostScramCredentials,
       .name = "lost_scram_credentials",
       .summary = "If a mechanism's only SCRAM credential is deleted, a node can lose others that it loads together.",
       .invariant = "ImagesAgree",
       .releases = {{.first = "3.9.0"}},
       .affects_safety = true,
       .evidence = BugEvidence::kOrdinaryProcesses,
       .scenario = "kafka_bug_lost_scram_credentials"},
      {.id = KnownBugId::kSnapshotFetchStalls,
       .name = "snapshot_fetch_stalls",
       .summary = "An observer can stall for good if the leader deletes the snapshot that it is fetching.",
       .invariant = "Converges",
       .releases = {{.first = "4.2.0"}},
       .evidence = BugEvidence::kOrdinaryProcesses,
       .scenario = "kafka_bug_snapshot_fetch_stalls"},
      {.id = KnownBugId::kUncleanCancellation,
       .name = "unclean_cancellation",
       .summary = "Cancelling a reassignment with an unclean election can replace the ISR with a fenced broker.",
       .invariant = "NobodyFencedJoins",
       .releases = {{.first = "3.9.0"}},
       .evidence = BugEvidence::kOrdinaryProcesses,
       .scenario = "kafka_bug_unclean_cancellation"},
      {.id = KnownBugId::kFailedDirectoryLeads,
       .name = "failed_directory_leads",
       .summary = "If one heartbeat unfences a broker and reports a failed directory, replicas in it become leaders.",
       .invariant = "LeaderHasItsLog",
       .releases = {{.first = "3.9.0"}},
       .evidence = BugEvidence::kOrdinaryProcesses,
       .scenario = "kafka_bug_failed_directory_leads"},
      {.id = KnownBugId::kSecondFetchInFlight,
       .name = "second_fetch_in_flight",
       .summary = "A follower sends a Fetch request to its leader while one to a bootstrap server is in flight.",
       .invariant = "OneFetchInFlight",
       .releases = {{.first = "3.9.1", .last = "4.0.2"}},
       .evidence = BugEvidence::kSimulationOnly,
       .scenario = "kafka_bug_second_fetch_in_flight"},
      {.id = KnownBugId::kVoterIgnoresBootstrapServers,
       .name = "KAFKA-17030",
       .summary = "A voter never asks its bootstrap servers, so it finds no leader once the voters it knows are gone.",
       .invariant = "Converges",
       .releases = {{.first = "3.9.0", .last = "3.9.0"}},
       .evidence = BugEvidence::kUpstreamTicket,
       .scenario = "kafka_bug_17030"},
      {.id = KnownBugId::kDeadBrokerNotFenced,
       .name = "KAFKA-18106",
       .summary = "A new controller fences no broker until one sends a heartbeat, so a dead broker keeps leading.",
       .invariant = "SessionsExpire",
       .releases = {{.first = "3.9.0", .last = "3.9.2"}},
       .evidence = BugEvidence::kUpstreamTicket,
       .scenario = "kafka_bug_18106"},
      {.id = KnownBugId::kObserverIgnoresLeader,
       .name = "KAFKA-19354",
       .summary = "After a fetch timeout, an observer never returns to a leader that is not a bootstrap server.",
       .invariant = "Converges",
       .releases = {{.first = "3.9.0", .last = "4.1.2"}},
       .evidence = BugEvidence::kUpstreamTicket,
       .scenario = "kafka_bug_19354"},
      {.id = KnownBugId::kDeletedTopicReturns,
       .name = "KAFKA-19383",
       .summary = "A deleted topic reappears if a node loads its deletion together with a later ClearElrRecord.",
       .invariant = "ImagesAgree",
       .releases = {{.first = "4.0.0", .last = "4.0.0"}},
       .affects_safety = true,
       .evidence = BugEvidence::kUpstreamTicket,
       .scenario = "kafka_bug_19383"},
      {.id = KnownBugId::kFencedLeaderElected,
       .name = "KAFKA-19522",
       .summary = "With eligible leader replicas, the controller elects a last known leader that is still fenced.",
       .invariant = "FencedBrokerLeadsNothing",
       .releases = {{.first = "4.0.0", .last = "4.0.2"}},
       .affects_safety = true,
       .evidence = BugEvidence::kUpstreamTicket,
       .scenario = "kafka_bug_19522"},
      {.id = KnownBugId::kUpdateVoterBusyLoop,
       .name = "KAFKA-19605",
       .summary = "A follower polls without waiting while its UpdateRaftVoter request waits behind a Fetch request.",
       .invariant = "NoBusyLoop",
       .releases = {{.first = "4.1.0", .last = "4.1.2"}},
       .evidence = BugEvidence::kUpstreamTicket,
       .scenario = "kafka_bug_19605"},
  };
  return kBugs;
}

const KnownBug& known_bug(KnownBugId id) { return known_bugs()[static_cast<std::size_t>(id)]; }

bool affects(const KnownBug& bug, std::string_view release) {
  // An unknown release is not found, and therefore comes after all others.
  const auto position = [](std::string_view name) { return std::ranges::find(external::kReleases, name); };
  return std::ranges::any_of(bug.releases, [&](const ReleaseRange& range) {
    return position(range.first) <= position(release) &&
           (range.last.empty() || position(release) <= position(range.last));
  });
}

std::string bug_label(std::string_view name) { return "known Kafka bug " + std::string(name); }

std::string affected_releases(const KnownBug& bug) {
  std::string text;
  for (const ReleaseRange& range : bug.releases) {
    if (!text.empty()) text += ", ";
    text += range.first;
    if (range.last.empty()) {
      text += " and later";
    } else if (range.last != range.first) {
      text += " to " + std::string(range.last);
    }
  }
  return text;
}

std::string line(BugEvidence evidence) {
  switch (evidence) {
    case BugEvidence::kOrdinaryProcesses: return "ordinary Kafka processes";
    case BugEvidence::kUpstreamTicket: return "upstream ticket";
    case BugEvidence::kSimulationOnly: return "simulation only";
  }
  return {};
}

}  // namespace kraftsim::check
