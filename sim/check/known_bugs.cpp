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
       .summary = "A replica ignores the voter set of a fetched snapshot that does not end beyond its former log. "
                  "Seen in simulation only.",
       .invariant = "VotersMatchLog",
       .releases = {{.first = "3.9.0"}},
       .affects_safety = true,
       .evidence = BugEvidence::kSimulationOnly,
       .scenario = "kafka_bug_stale_voter_set_after_snapshot"},
      {.id = KnownBugId::kCommitBeforeFsync,
       .name = "commit_before_fsync",
       .summary = "A single voter commits records before its fsync, so a power failure in between loses them. "
                  "Seen in simulation only.",
       .invariant = "CommittedIsDurable",
       .releases = {{.first = "3.9.0"}},
       .affects_safety = true,
       .evidence = BugEvidence::kSimulationOnly,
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
       .evidence = BugEvidence::kSimulationOnly,
       .scenario = "kafka_bug_wiped_leader_halts"},
      {.id = KnownBugId::kUnknownLeaderEndpointHalts,
       .name = "unknown_leader_endpoint_halts",
       .summary = "A replica halts if a message names a leader outside its voter set without that leader's endpoint.",
       .invariant = "NoFatalFault",
       .releases = {{.first = "3.9.0"}},
       .evidence = BugEvidence::kSimulationOnly,
       .scenario = "kafka_bug_unknown_leader_endpoint_halts"},
      {.id = KnownBugId::kRemovedVoterAckHalts,
       .name = "removed_voter_ack_halts",
       .summary = "A leader halts on a BeginQuorumEpoch response from a voter that it has removed since the request.",
       .invariant = "NoFatalFault",
       .releases = {{.first = "3.9.0"}},
       .evidence = BugEvidence::kSimulationOnly,
       .scenario = "kafka_bug_removed_voter_ack_halts"},
      {.id = KnownBugId::kRemovedVoterCannotStart,
       .name = "removed_voter_cannot_start",
       .summary = "A voter that is removed in an epoch in which it lost the election halts at every later start.",
       .invariant = "NoFatalFault",
       .releases = {{.first = "4.0.0"}},
       .evidence = BugEvidence::kSimulationOnly,
       .scenario = "kafka_bug_removed_voter_cannot_start"},
      {.id = KnownBugId::kRemovedLeaderKeepsLeading,
       .name = "removed_leader_keeps_leading",
       .summary = "A leader does not resign if the request to remove it times out before the removal is committed.",
       .invariant = "RemovedLeaderResigns",
       .releases = {{.first = "3.9.0"}},
       .evidence = BugEvidence::kSimulationOnly,
       .scenario = "kafka_bug_removed_leader_keeps_leading"},
      {.id = KnownBugId::kStaleTopicDeletion,
       .name = "stale_topic_deletion",
       .summary = "A controller that lags behind rejects the deletion of an existing topic as an unknown topic.",
       .invariant = "MetadataLinearizable",
       .releases = {{.first = "3.9.0"}},
       .evidence = BugEvidence::kSimulationOnly,
       .scenario = "kafka_bug_stale_topic_deletion"},
      {.id = KnownBugId::kVoterIgnoresBootstrapServers,
       .name = "KAFKA-17030",
       .summary = "A voter never asks its bootstrap servers, so it finds no leader once the voters it knows are gone.",
       .invariant = "Converges",
       .releases = {{.first = "3.9.0", .last = "3.9.0"}},
       .evidence = BugEvidence::kUpstreamTicket,
       .scenario = "kafka_bug_17030"},
      {.id = KnownBugId::kObserverIgnoresLeader,
       .name = "KAFKA-19354",
       .summary = "After a fetch timeout, an observer never returns to a leader that is not a bootstrap server.",
       .invariant = "Converges",
       .releases = {{.first = "3.9.0", .last = "4.1.2"}},
       .evidence = BugEvidence::kUpstreamTicket,
       .scenario = "kafka_bug_19354"},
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

std::string bug_label(std::string_view name) {
  const bool is_unconfirmed = std::ranges::any_of(known_bugs(), [&](const KnownBug& bug) {
    return bug.name == name && bug.affects_safety && bug.evidence == BugEvidence::kSimulationOnly;
  });
  return (is_unconfirmed ? "suspected Kafka bug " : "known Kafka bug ") + std::string(name);
}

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
