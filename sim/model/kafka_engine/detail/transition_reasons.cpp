// The cause follows from the two roles and from the input of the step, as in the transition table of QuorumState.
#include "sim/model/kafka_engine/detail/transition_reasons.hpp"

namespace kraftsim::external {

void TransitionReasons::note(const kraft::raft::Input& input) {
  namespace raft = kraft::raft;
  if (holds_alternative<raft::Persisted>(input)) return;  // it continues the step before
  const auto* received = get_if<raft::Receive>(&input);
  has_message_ = received != nullptr;
  has_vote_response_ = has_message_ && holds_alternative<raft::VoteResponse>(received->message.body);
  if (const auto* end = has_message_ ? get_if<raft::EndQuorumEpochRequest>(&received->message.body) : nullptr) {
    ended_epoch_ = end->epoch;
  }
  if (const auto* resign = get_if<raft::Resign>(&input)) resigned_epoch_ = resign->epoch;
  shuts_down_ = shuts_down_ || holds_alternative<raft::Shutdown>(input);
}

kraft::raft::Reason TransitionReasons::of_expiry(const ReplicaState& before) const {
  using kraft::raft::Reason;
  if (before.role == kraft::raft::Role::kFollower) {
    return ended_epoch_ == before.epoch ? Reason::kEndQuorumEpoch : Reason::kFetchTimeout;
  }
  const bool is_rejected = before.role == kraft::raft::Role::kProspective && has_vote_response_;
  return is_rejected ? Reason::kPreVoteRejected : Reason::kElectionTimeout;
}

kraft::raft::Reason TransitionReasons::of_resignation(const ReplicaState& before) const {
  using kraft::raft::Reason;
  if (shuts_down_) return Reason::kShutdown;
  if (resigned_epoch_ == before.epoch) return Reason::kResignRequested;
  return before.is_voter ? Reason::kCheckQuorum : Reason::kRemovedFromVoters;
}

kraft::raft::Reason TransitionReasons::of(const ReplicaState& before, kraft::raft::Role to,
                                          const kraft::raft::LeaderAndEpoch& leader) const {
  using kraft::raft::Reason;
  using kraft::raft::Role;
  switch (to) {
    case Role::kLeader: return Reason::kVoteMajority;
    case Role::kResigned: return of_resignation(before);
    case Role::kCandidate: return before.role == Role::kProspective ? Reason::kPreVoteMajority : of_expiry(before);
    case Role::kFollower:
      if (leader.epoch != before.epoch || leader.leader_id != before.leader_id) return Reason::kLeaderDiscovered;
      break;
    case Role::kUnattached:
      if (has_message_ && leader.epoch > before.epoch) return Reason::kHigherEpoch;
      break;
    case Role::kProspective: break;
  }
  return of_expiry(before);
}

}  // namespace kraftsim::external
