// VoteNotForgotten: what a node's disk says of an epoch, whom it voted for and who leads, is not unsaid within that
// epoch. Only a leader's own vote goes, because that it leads tells it (KAFKA-10661; a vote lost on the
// way through another role is one that can be cast again).
#pragma once

#include "sim/check/view.hpp"

namespace kraftsim::check {

class VoteNotForgotten {
 public:
  static constexpr Card kCard{"VoteNotForgotten",
                              "A vote or leader ID that has been persisted is retained for the rest of the epoch.",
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

}  // namespace kraftsim::check
