// Invariants of a node's role and epoch: how it starts, what it remembers, and who may lead.
// They are checked only after an event that changed the state of the node.
#pragma once

#include <algorithm>
#include <array>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>

#include "sim/observe/check/detail/invariant_list.hpp"
#include "sim/observe/check/detail/raft/votes.hpp"
#include "sim/observe/check/view.hpp"

namespace kraftsim::check {

// CorruptionDetected: who starts reads the checksum of each batch and heeds it (KAFKA-14104: Kafka once did not, where
// it read its snapshots). The disk has reckoned by itself what is right.
class CorruptionDetected {
 public:
  static constexpr InvariantInfo kInfo{"CorruptionDetected",
                                       "No process starts with a batch that has an invalid checksum.",
                                       "LogSegment.recover; KAFKA-14104", kBasic, assumes::kNothing};
  static constexpr Facets kLooksAt = about::kProcess;

  [[nodiscard]] Broken check(const Step& step) const {
    if (!step.after->up || !step.after->took_garbled) return {};
    return failure("n", step.after->id, " is running with a log or snapshot that has an invalid checksum");
  }
};

// EpochMonotonic: a node's epoch never falls, neither in memory within one process nor, for a voter, on disk across all
// of them (Raft §5.1; Kafka's simulation test has it under this name).
class EpochMonotonic {
 public:
  static constexpr InvariantInfo kInfo{"EpochMonotonic", "A node's epoch never decreases, in memory or on disk.",
                                       "Raft §5.1; Kafka's MonotonicEpoch", kDelta, assumes::kIntactFiles};
  static constexpr Facets kLooksAt = about::kProcess | about::kStanding | about::kQuorumState;

  [[nodiscard]] Broken check(const Step& step) const {
    const NodeState& before = *step.before;
    const NodeView& after = *step.after;
    if (after.directory != before.directory) return {};  // what was on the old one is gone, and said so
    if (after.deleted_quorum_states != before.deleted_quorum_states) return {};
    if (after.voter && !after.disk_forgot && after.disk_state.leader_epoch < before.disk_state.leader_epoch) {
      return failure("n", after.id, "'s epoch on disk decreased from ", before.disk_state.leader_epoch, " to ",
                     after.disk_state.leader_epoch);
    }
    if (!same_process(step) || after.epoch >= before.epoch) return {};
    return failure("n", after.id, "'s epoch decreased from ", before.epoch, " to ", after.epoch);
  }
};

// VoteNotForgotten: what a node's disk says of an epoch, whom it voted for and who leads, is not unsaid within that
// epoch. Only a leader's own vote goes, because that it leads tells it (KAFKA-10661; a vote lost on the
// way through another role is one that can be cast again).
class VoteNotForgotten {
 public:
  static constexpr InvariantInfo kInfo{
      "VoteNotForgotten", "A vote or leader ID that has been persisted is retained for the rest of the epoch.",
      "Raft §5.2; KIP-595; KAFKA-10661", kDelta, assumes::kConsensus};
  static constexpr Facets kLooksAt = about::kProcess | about::kQuorumState;

  [[nodiscard]] Broken check(const Step& step) {
    // Noted while the process runs, because its last write may reach the disk in the crash that ends it.
    if (step.after->is_external() && step.after->up) {
      predates_pre_vote_[step.index] = !step.after->config->election.pre_vote;
    }
    const auto& before = step.before->disk_state;
    const auto& after = step.after->disk_state;
    if (!step.after->voter || step.after->disk_forgot || step.after->directory != step.before->directory) return {};
    if (step.after->deleted_quorum_states != step.before->deleted_quorum_states) return {};
    if (before.leader_epoch != after.leader_epoch || before == after) return {};
    const NodeId self = step.after->id;
    const bool own_vote_told_by_leading = before.voted_key && before.voted_key->id == self && after.leader_id == self;
    // Before KIP-996, Kafka's FollowerState.election replaces the vote by the leader, which rules out another vote.
    const bool replaced_by_leader = !after.voted_key && after.leader_id && predates_pre_vote_[step.index];
    // Kafka's file has the directory of the candidate only under kraft.version 1 (QuorumStateData.json).
    const bool same_candidate = step.after->is_external() && before.voted_key && after.voted_key &&
                                matches(*before.voted_key, *after.voted_key);
    const bool vote_kept = !before.voted_key || after.voted_key == before.voted_key || own_vote_told_by_leading ||
                           replaced_by_leader || same_candidate;
    // After a restart, Kafka resumes a candidacy that it lost (QuorumState.initialize). Its vote rules out another.
    // After a rollback, Kafka 3.9 likewise keeps only the vote of a file that also names the leader.
    const bool keeps_only_vote =
        same_candidate && !after.leader_id && (after.voted_key->id == self || predates_pre_vote_[step.index]);
    const bool leader_kept = !before.leader_id || after.leader_id == before.leader_id || keeps_only_vote;
    if (vote_kept && leader_kept) return {};
    return failure("n", self, "'s state on disk regressed from ", before, " to ", after);
  }

 private:
  PerNode<bool> predates_pre_vote_;
};

// RestartNeverLeads: a process never starts as a leader of an epoch that its disk knows. What it led before may have
// been seen without having been synced; were it to lead on, one (offset, epoch) could stand for two records
// (KAFKA-10527).
class RestartNeverLeads {
 public:
  static constexpr InvariantInfo kInfo{
      "RestartNeverLeads", "A restarted process does not resume as the leader of an epoch from before the restart.",
      "KIP-595; KAFKA-10527", kDelta, assumes::kNothing};
  static constexpr Facets kLooksAt = about::kProcess;

  [[nodiscard]] Broken check(const Step& step) const {
    const NodeView& now = *step.after;
    if (!now.up || same_process(step) || now.role != kraft::raft::Role::kLeader) return {};
    // Its disk no longer knows the epoch. LeadershipHeldOnce and ElectionSafety check what comes of that.
    if (now.disk_number != step.before->disk_number) return {};
    if (now.deleted_quorum_states != step.before->deleted_quorum_states) return {};
    // An only voter may well be elected, in a newer epoch, in the moment of its start.
    if (now.epoch > step.before->disk_state.leader_epoch) return {};
    return failure("n", now.id, " started as the leader of epoch ", now.epoch);
  }
};

// LeadershipHeldOnce: who has left the leadership of an epoch, by whatever way, never leads that epoch again, and
// nobody becomes leader of an epoch below one that it led.
class LeadershipHeldOnce {
 public:
  static constexpr InvariantInfo kInfo{
      "LeadershipHeldOnce", "A node that has stopped leading does not become the leader again in the same epoch.",
      "KIP-595; KAFKA-10527; KAFKA-18379", kDelta, assumes::kConsensus};
  static constexpr Facets kLooksAt = about::kProcess | about::kStanding;

  [[nodiscard]] Broken check(const Step& step) {
    const NodeState& before = *step.before;
    const NodeView& now = *step.after;
    // A leadership that a crash took before it was on disk has told nobody anything: it never was.
    const bool led = before.up && before.role == kraft::raft::Role::kLeader &&
                     before.disk_state.leader_epoch == before.epoch && before.disk_state.leader_id == before.id;
    const bool leads = now.up && now.role == kraft::raft::Role::kLeader;
    if (!led && !leads) return {};
    const bool goes_on = leads && same_process(step) && before.role == now.role && before.epoch == now.epoch;
    if (goes_on) return {};
    Epoch& ended = ended_[step.index];
    if (led) ended = std::max(ended, before.epoch);
    if (!leads || now.epoch > ended) return {};
    return failure("n", now.id, " leads epoch ", now.epoch, " again after it stopped leading epoch ", ended);
  }

 private:
  PerNode<Epoch> ended_{Epoch(-1)};
};

// LegalTransitions: within one process, a node changes its role only as KRaft allows. An independent statement
// of the table in core/raft/quorum_state.hpp, for what one event may amount to: several moves can follow one another
// in it.
class LegalTransitions {
 public:
  static constexpr InvariantInfo kInfo{"LegalTransitions",
                                       "A node makes only the state transitions that KRaft permits.",
                                       "KIP-595; KIP-996; KAFKA-16144; KAFKA-18379", kDelta, assumes::kNothing};
  static constexpr Facets kLooksAt = about::kStanding;

  [[nodiscard]] Broken check(const Step& step) const {
    const NodeState& before = *step.before;
    const NodeView& after = *step.after;
    if (!same_process(step) || (before.role == after.role && before.epoch == after.epoch)) return {};
    // Who votes alone is elected in the step in which it stands; but it has no majority to lose (KAFKA-16144).
    const bool alone = after.voter_set != nullptr && after.voter_set->size() <= 1;
    const bool gives_up = alone && after.role == Role::kResigned && after.voter_set->contains(after.id);
    // Without pre-vote, whoever resigned stands as soon as it has left that epoch.
    const bool stands = before.role == Role::kResigned && after.role == Role::kCandidate &&
                        !after.config->election.pre_vote && after.epoch > before.epoch;
    const bool moves = stands || (after.epoch > before.epoch ? rises(before.role, after.role)
                                                             : stays(before.role, after.role));
    if ((alone || moves) && !gives_up) return {};
    return failure("n", after.id, " transitioned from ", before.role, " in epoch ", before.epoch, " to ", after.role,
                   " in epoch ", after.epoch);
  }

 private:
  using Role = kraft::raft::Role;
  static bool stays(Role from, Role to) {
    switch (from) {
      case Role::kUnattached: return to == Role::kProspective || to == Role::kFollower;
      case Role::kProspective: return to == Role::kUnattached || to == Role::kFollower;
      case Role::kCandidate:  // elected while it shuts down, it leads and resigns at once
        return to == Role::kLeader || to == Role::kResigned || to == Role::kProspective || to == Role::kFollower;
      case Role::kLeader: return to == Role::kResigned;
      case Role::kResigned: return false;
      case Role::kFollower: return to == Role::kProspective;
    }
    return false;
  }
  static bool rises(Role from, Role to) {
    switch (to) {
      case Role::kUnattached:
      case Role::kFollower: return true;
      case Role::kProspective: return true;  // a newer epoch, and then its time-out
      case Role::kCandidate: return from != Role::kLeader && from != Role::kResigned;
      case Role::kLeader:
      case Role::kResigned: return false;  // only from Candidate, and Leader, of that very epoch
    }
    return false;
  }
};

// ElectionTimeoutsRandomised: time-outs of elections are random (Raft §5.2), or voters that stood together once would
// stand together for ever. Three waits in a row that are equal to the nanosecond, anywhere in the cluster, were not
// drawn. Judged by how long a role lasted that a timer ended; a wait that a pause, a busy process or a clock that
// jumped drew out proves nothing, and is equal to no other.
class ElectionTimeoutsRandomised {
 public:
  static constexpr InvariantInfo kInfo{
      "ElectionTimeoutsRandomised",
      "Election timeouts are randomised: no three consecutive waits have the same duration.", "Raft §5.2; KAFKA-18345",
      kDelta, assumes::kNothing};
  static constexpr Facets kLooksAt = about::kProcess | about::kStanding;

  [[nodiscard]] Broken check(const Step& step) {
    const NodeState& before = *step.before;
    const NodeView& now = *step.after;
    std::optional<Time>& since = since_[step.index];
    if (!same_process(step)) {
      since.reset();
      return {};
    }
    if (before.role == now.role && before.epoch == now.epoch) return {};
    const std::optional<Time> began = std::exchange(since, step.local);
    const auto range = range_of(before.role, now.config->election);
    if (!step.timer || !began || !range || range->high <= range->low) return {};
    Waits& waits = waits_[static_cast<std::size_t>(before.role)];
    const kraft::Duration wait = step.local - *began;
    if (wait > range->high || step.local > before.wake_at) {
      waits = {};
      return {};
    }
    waits.equal = waits.last == wait ? waits.equal + 1 : 1;
    waits.last = wait;
    if (waits.equal < 3 || (now.is_external() && could_be_chance(waits.equal, before.role, *range, *now.config))) {
      return {};
    }
    const std::string nth = waits.equal == 3 ? "the third" : "another";
    return failure("n", now.id, " ended ", nth, " consecutive ", before.role, " wait that lasted exactly ",
                   kraft::line(wait));
  }

 private:
  using Role = kraft::raft::Role;
  struct Waits {
    std::optional<kraft::Duration> last;
    int equal = 0;
  };
  /// From which a role that waits for an election draws its time; none for others. (Unattached may wait for the rest of
  /// an older wait.)
  static std::optional<kraft::raft::TimeoutRange> range_of(Role role, const kraft::raft::ElectionPolicy& policy) {
    if (role == Role::kProspective || role == Role::kResigned) return policy.election_timeout;
    if (role == Role::kCandidate) return policy.candidate_timeout;
    return {};
  }
  /// Kafka draws whole milliseconds (QuorumState.randomElectionTimeoutMs), and only 50 different ones for a candidate
  /// that backs off (RaftUtil.binaryExponentialElectionBackoffMs). Equal waits are accepted until they are as unlikely
  /// as three that are drawn in nanoseconds from a range of one millisecond.
  static bool could_be_chance(int equal, Role role, kraft::raft::TimeoutRange range,
                              const kraft::raft::Config& config) {
    constexpr std::int64_t kBackoffChoices = 50;
    constexpr std::int64_t kOdds = 1'000'000'000'000;
    std::int64_t choices = (range.high - range.low) / std::chrono::milliseconds(1);
    if (role == Role::kCandidate && config.election.loser_backoff_max > kraft::Duration{}) {
      choices = std::min(choices, kBackoffChoices);
    }
    if (choices < 2) return true;
    std::int64_t remaining = kOdds - 1;
    for (int repeat = 1; repeat < equal && remaining > 0; ++repeat) remaining /= choices;
    return remaining > 0;
  }
  PerNode<std::optional<Time>> since_;
  std::array<Waits, 6> waits_;  // by role
};

// QuorumStateMatchesDisk: whenever a voter is not blocked on a write, its disk knows its epoch, a candidate's vote
// for itself, and the leader that it follows or is. Otherwise a crash would take back what others were told (KIP-595:
// the quorum-state file is written before the transition is acted on).
class QuorumStateMatchesDisk {
 public:
  static constexpr InvariantInfo kInfo{
      "QuorumStateMatchesDisk",
      "A voter acts in a role only after persisting the corresponding state in its quorum-state file.",
      "KIP-595; Raft §5.2", kBasic, assumes::kNothing};
  static constexpr Facets kLooksAt = about::kProcess | about::kStanding | about::kQuorumState | about::kWriting;

  [[nodiscard, gnu::always_inline]] Broken check(const Step& step) const {
    const NodeView& now = *step.after;
    if (!now.up || !now.voter || now.writing) return {};
    const auto& disk = now.disk_state;
    const bool vote = now.role != Role::kCandidate || (disk.voted_key && disk.voted_key->id == now.id);
    const bool leader = (now.role != Role::kLeader && now.role != Role::kFollower) || disk.leader_id == now.leader_id;
    // After a start the log may be ahead of the file (KafkaRaftClient.initialize); nothing was promised in its epoch.
    const bool epoch = disk.leader_epoch == now.epoch ||
                       (now.role == Role::kUnattached && now.epoch == now.log->last_epoch() && !now.leader_id);
    if (epoch && vote && leader) return {};
    return failure("n", now.id, " is ", now.role, " in epoch ", now.epoch, ", but its state on disk is ", disk);
  }

 private:
  using Role = kraft::raft::Role;
};

// LeaderHasMajority: whoever becomes leader was voted for by a majority of the voters, by votes that left on the wire
// (Raft §5.2). An answer counted twice, or one of an earlier round, is not a vote.
class LeaderHasMajority {
 public:
  static constexpr InvariantInfo kInfo{"LeaderHasMajority",
                                       "A leader has received the votes of a majority of its voter set in its epoch.",
                                       "Raft §5.2; KIP-595", kDelta, assumes::kConsensus};
  static constexpr Facets kLooksAt = about::kProcess | about::kStanding;

  [[nodiscard]] Broken check(const Step& step, const VoteOnce& votes) const {
    const NodeView& now = *step.after;
    if (!now.up || now.role != kraft::raft::Role::kLeader || now.voter_set == nullptr) return {};
    if (same_process(step) && step.before->role == now.role && step.before->epoch == now.epoch) return {};
    std::size_t granted = 0;
    for (const auto& voter : now.voter_set->voters()) {
      if (voter.id == now.id || votes.has_voted(voter, now.epoch, now.id)) ++granted;
    }
    if (granted >= majority_size(*now.voter_set)) return {};
    return failure("n", now.id, " leads epoch ", now.epoch, " with ", granted, " votes of ", now.voter_set->size());
  }
};

// ElectionSafety: at most one leader per epoch (Raft §5.2, Figure 3), and nobody takes another for it. Leaders are
// taken at their role and followers at their word; either is enough to convict.
class ElectionSafety {
 public:
  static constexpr InvariantInfo kInfo{"ElectionSafety",
                                       "Each epoch has at most one leader, and all nodes agree on its identity.",
                                       "Raft §5.2; KIP-595", kBasic, assumes::kConsensus};
  static constexpr Facets kLooksAt = about::kProcess | about::kStanding;
  /// The first leader seen in an epoch, by role or by a follower's word, is the only one.
  [[nodiscard]] Broken check(const Step& step) {
    const NodeView& node = *step.after;
    if (!node.up) return {};
    const bool leads = node.role == kraft::raft::Role::kLeader;
    if (!leads && !node.leader_id) return {};
    const NodeId leader = leads ? node.id : *node.leader_id;
    const auto [known, first] = leaders_.emplace(node.epoch, leader);
    if (first || known->second == leader) return {};
    return failure("epoch ", node.epoch, " has two leaders: n", known->second, " and n", leader,
                   (leads ? " (itself)" : " (according to n" + line(node.id) + ")"));
  }

 private:
  std::map<Epoch, NodeId> leaders_;  // as first seen or heard of
};

// LeaderAppendOnly: a leader never overwrites or deletes entries of its log, it only appends (Raft §5.3, Figure 3).
// Whoever else does is a follower, and cuts only what its leader says is not in common.
class LeaderAppendOnly {
 public:
  static constexpr InvariantInfo kInfo{"LeaderAppendOnly", "A leader only appends to its log.", "Raft §5.3", kDelta,
                                       assumes::kNothing};
  static constexpr Facets kLooksAt = about::kTruncation;

  [[nodiscard]] Broken check(const Step& step) const {
    const NodeState& before = *step.before;
    const NodeView& now = *step.after;
    const auto leads = [](const NodeState& node) { return node.up && node.role == kraft::raft::Role::kLeader; };
    if (!leads(before) || !leads(now) || before.epoch != now.epoch) return {};
    return failure("n", now.id, " leads epoch ", now.epoch, " but has lost records from its log, which ends at ",
                   now.log->end_offset());
  }
};

using RoleInvariants =
    InvariantList<InvariantList<CorruptionDetected, EpochMonotonic, VoteNotForgotten, RestartNeverLeads,
                                LeadershipHeldOnce, LegalTransitions, ElectionTimeoutsRandomised>,
                  QuorumStateMatchesDisk, InvariantList<LeaderHasMajority, ElectionSafety, LeaderAppendOnly>>;

}  // namespace kraftsim::check
