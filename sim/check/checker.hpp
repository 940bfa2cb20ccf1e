// Checker: every invariant, after every event, incrementally; a value, so that a forked run goes on being checked.
//
// It looks only at the node that the event concerned, compares it with what it was, and asks the invariants that look
// at what differs, or at what the node heard and said. Under ZooKeeper there is no Raft to judge and nothing to do
// here.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <vector>

#include "sim/check/controller/audit.hpp"
#include "sim/check/known_bugs/detector.hpp"
#include "sim/check/markers.hpp"
#include "sim/check/metadata/active_controller_leads.hpp"
#include "sim/check/metadata/broker_epochs_rise.hpp"
#include "sim/check/metadata/fenced_broker_leads_nothing.hpp"
#include "sim/check/metadata/images_agree.hpp"
#include "sim/check/metadata/kafka_snapshots.hpp"
#include "sim/check/metadata/metadata_promises.hpp"
#include "sim/check/raft/candidacy_needs_pre_votes.hpp"
#include "sim/check/raft/check_quorum.hpp"
#include "sim/check/raft/commits_come_from_leaders.hpp"
#include "sim/check/raft/committed_is_durable.hpp"
#include "sim/check/raft/committed_never_truncated.hpp"
#include "sim/check/raft/damage_is_noticed.hpp"
#include "sim/check/raft/election_safety.hpp"
#include "sim/check/raft/epoch_index_matches_log.hpp"
#include "sim/check/raft/epoch_monotonic.hpp"
#include "sim/check/raft/epoch_starts_with_leader_change.hpp"
#include "sim/check/raft/fetch_acknowledges_only_durable.hpp"
#include "sim/check/raft/fetch_timeout_holds.hpp"
#include "sim/check/raft/fetch_wakes_on_commit.hpp"
#include "sim/check/raft/high_watermark_monotonic.hpp"
#include "sim/check/raft/high_watermark_needs_own_epoch.hpp"
#include "sim/check/raft/high_watermark_within_log.hpp"
#include "sim/check/raft/higher_epoch_heeded.hpp"
#include "sim/check/raft/joins_without_waiting.hpp"
#include "sim/check/raft/leader_append_only.hpp"
#include "sim/check/raft/leader_completeness.hpp"
#include "sim/check/raft/leader_has_majority.hpp"
#include "sim/check/raft/leader_tells_voters.hpp"
#include "sim/check/raft/leadership_held_once.hpp"
#include "sim/check/raft/legal_transitions.hpp"
#include "sim/check/raft/live_follower_denies_pre_vote.hpp"
#include "sim/check/raft/log_matching.hpp"
#include "sim/check/raft/majority_keeps_leader.hpp"
#include "sim/check/raft/no_busy_loop.hpp"
#include "sim/check/raft/no_fatal_fault.hpp"
#include "sim/check/raft/observer_only_follows.hpp"
#include "sim/check/raft/one_fetch_in_flight.hpp"
#include "sim/check/raft/pre_vote_changes_nothing.hpp"
#include "sim/check/raft/quorum_state_matches_disk.hpp"
#include "sim/check/raft/records_come_from_their_leader.hpp"
#include "sim/check/raft/removed_leader_resigns.hpp"
#include "sim/check/raft/restart_never_leads.hpp"
#include "sim/check/raft/snapshot_arrives_whole.hpp"
#include "sim/check/raft/snapshot_at_log_start.hpp"
#include "sim/check/raft/snapshot_in_log.hpp"
#include "sim/check/raft/snapshot_of_committed.hpp"
#include "sim/check/raft/snapshot_tells_voters.hpp"
#include "sim/check/raft/stale_response_ignored.hpp"
#include "sim/check/raft/state_machine_safety.hpp"
#include "sim/check/raft/vote_needs_up_to_date_log.hpp"
#include "sim/check/raft/vote_not_forgotten.hpp"
#include "sim/check/raft/vote_once.hpp"
#include "sim/check/raft/vote_repeated.hpp"
#include "sim/check/raft/voter_change_preconditions.hpp"
#include "sim/check/raft/voters_change_one_by_one.hpp"
#include "sim/check/raft/voters_match_log.hpp"
#include "sim/check/raft/waits_are_drawn.hpp"
#include "sim/check/settings_take_effect.hpp"
#include "sim/check/view.hpp"
#include "sim/kraft/kraft_cluster.hpp"

namespace kraftsim::check {

/// The cards of all invariants, in the order in which they are asked.
[[nodiscard]] const std::vector<Card>& invariants();

class Checker {
 public:
  /// To be called after each event that the cluster handled.
  [[nodiscard]] std::optional<Violation> after_event(const kraft_host::KraftCluster& cluster,
                                                     const world::Happening& happening);
  [[nodiscard]] const MarkerCounts& markers() const { return markers_.counts(); }
  [[nodiscard]] const CommittedHistory& committed() const { return state_machine_safety_.history(); }
  [[nodiscard]] KnownBugDetector& known_bugs() { return known_bugs_; }
  [[nodiscard]] const KnownBugDetector& known_bugs() const { return known_bugs_; }

 private:
  /// Those of a node that the marks in its view point to.
  struct Held {
    kraft::records::BatchRef disk_batch;
    kraft::records::SnapshotRef disk_snapshot;
    kraft::records::BatchRef batch;
    kraft::records::SnapshotRef snapshot;
    void update(const NodeState& node);
  };
  [[nodiscard]] std::optional<Violation> after_shared_event(const kraft_host::KraftCluster& cluster,
                                                            const world::Happening& happening);
  [[nodiscard]] std::optional<Violation> after_step(const kraft_host::KraftCluster& cluster,
                                                    const kraft_host::Host* host, const world::Happening& happening,
                                                    std::span<const Message* const> sent,
                                                    std::span<const VoteCast> votes);
  void look_at_all(const kraft_host::KraftCluster& cluster);
  /// Shows a step of a node on an external engine to the known-bug detector.
  void observe_external(const kraft_host::KraftCluster& cluster, const kraft_host::Host& host, const Step& step,
                        const kraft::node::Message* received);

  // The following return true if an invariant is violated, and leave the violation in `violation_`.

  /// All invariants that look at what the step was about, in order.
  [[nodiscard]] bool check(const Step& step) {
    return check_messages(step) || (step.is_about(about::kState) && check_state(step));
  }
  [[nodiscard]] bool check_messages(const Step& step);
  [[nodiscard]] bool check_state(const Step& step);
  [[nodiscard]] bool check_applied(const Step& step);
  [[nodiscard]] bool check_controller(const kraft_host::KraftCluster& cluster, const world::Arrived* arrived,
                                      const Step& step);
  /// The invariants that apply only to a node on an external engine, after each of its steps.
  [[nodiscard]] bool check_external(const kraft_host::Host& host, const Step& step);
  [[nodiscard]] bool check_kafka_snapshot(const kraft_host::Host& host, const Step& step);
  /// The same for a step with a fatal fault.
  [[nodiscard]] bool check_halt(const Step& halt);
  /// Evaluates those of the invariants that look at the step. One test skips a group of which none does.
  template <class Invariant, class... Others>
  [[nodiscard]] bool violates(const Step& step, Invariant& invariant, Others&... others);
  /// False if a known bug caused the violation and the run continues.
  [[nodiscard]] bool is_violation(const Card& card, const std::string& detail, const Step& step);
  [[nodiscard]] bool is_violation(const Finding& finding, const Step& step);

  Violation violation_;
  Markers markers_;
  KnownBugDetector known_bugs_;
  std::vector<NodeView> nodes_;  // in the order of the cluster's hosts
  std::vector<Held> held_;
  Offset applied_{0};  // of the committed history, by somebody

  // of what a node says and hears
  VoteOnce vote_once_;
  ObserverOnlyFollows observer_only_follows_;
  VoteRepeated vote_repeated_;
  VoteNeedsUpToDateLog vote_needs_up_to_date_log_;
  LiveFollowerDeniesPreVote live_follower_denies_pre_vote_;
  PreVoteChangesNothing pre_vote_changes_nothing_;
  CandidacyNeedsPreVotes candidacy_needs_pre_votes_;
  HigherEpochAdopted higher_epoch_heeded_;
  FetchAcknowledgesOnlyDurable fetch_acknowledges_only_durable_;
  OneFetchInFlight one_fetch_in_flight_;
  StaleResponseIgnored stale_response_ignored_;
  SnapshotArrivesWhole snapshot_arrives_whole_;
  FetchWakesOnCommit fetch_wakes_on_commit_;
  CheckQuorum check_quorum_;
  MajorityKeepsLeader majority_keeps_leader_;
  BeginQuorumEpochResent leader_tells_voters_;
  FetchTimeoutHolds fetch_timeout_holds_;
  NoBusyLoop no_busy_loop_;
  NoFatalFault no_fatal_fault_;
  SettingsTakeEffect settings_take_effect_;
  // of what it is
  EpochMonotonic epoch_monotonic_;
  VoteNotForgotten vote_not_forgotten_;
  RestartNeverLeads restart_never_leads_;
  LeadershipHeldOnce leadership_held_once_;
  LegalTransitions legal_transitions_;
  ElectionTimeoutsRandomised waits_are_drawn_;
  CorruptionDetected damage_is_noticed_;
  QuorumStateMatchesDisk quorum_state_matches_disk_;
  LeaderHasMajority leader_has_majority_;
  ElectionSafety election_safety_;
  LeaderAppendOnly leader_append_only_;
  EpochIndexMatchesLog epoch_index_matches_log_;
  RecordsComeFromTheirLeader records_come_from_their_leader_;
  EpochStartsWithLeaderChange epoch_starts_with_leader_change_;
  LogMatching log_matching_;
  HighWatermarkWithinLog high_watermark_within_log_;
  HighWatermarkMonotonic high_watermark_monotonic_;
  HighWatermarkNeedsOwnEpoch high_watermark_needs_own_epoch_;
  CommittedNeverTruncated committed_never_truncated_;
  CommitsComeFromLeaders commits_come_from_leaders_;
  StateMachineSafety state_machine_safety_;
  LeaderCompleteness leader_completeness_;
  CommittedIsDurable committed_is_durable_;
  ImagesAgree images_agree_;
  ActiveControllerLeads active_controller_leads_;
  MetadataPromises metadata_promises_;
  FencedBrokerLeadsNothing fenced_broker_leads_nothing_;
  BrokerEpochsRise broker_epochs_rise_;
  ControllerAudit controllers_;
  // of snapshots and voters
  KafkaSnapshots kafka_snapshots_;
  VotersMatchLog voters_match_log_;
  SnapshotAtLogStart snapshot_at_log_start_;
  SnapshotOfCommitted snapshot_of_committed_;
  VotersChangeOneByOne voters_change_one_by_one_;
  OneVoterChangeInFlight one_voter_change_in_flight_;
  NoVoterChangeBeforeOwnCommit no_voter_change_before_own_commit_;
  RemovedLeaderResigns removed_leader_resigns_;
  SnapshotInLog snapshot_in_log_;
  SnapshotHasVoterSet snapshot_tells_voters_;
  JoinsWithoutWaiting joins_without_waiting_;
};

}  // namespace kraftsim::check
