// A candidate's own vote counts when it asks for others'. On disk it may by then read "leader: self".
#include "sim/check/raft/vote_once.hpp"

namespace kraftsim::check {

Broken VoteOnce::check(const Step& step) {
  for (const VoteCast& vote : step.votes) {
    std::vector<Vote>& votes = cast_[{vote.voter, vote.epoch}];
    const auto known = std::ranges::find(votes, step.after->directory, &Vote::directory);
    const bool first = known == votes.end();
    if (first) votes.push_back({step.after->directory, vote.candidate});
    if (step.after->disk_forgot) {  // that it called a vote durable and lost it is not the node's fault
      if (!first) known->candidate = vote.candidate;
      continue;
    }
    if (!first && known->candidate != vote.candidate) {
      return failure("n", vote.voter, " voted for n", known->candidate, " and for n", vote.candidate, " in epoch ",
                     vote.epoch);
    }
    const kraft::raft::QuorumStateData& disk = step.after->disk_state;
    const bool on_disk = disk.leader_epoch == vote.epoch &&
                         ((disk.voted_key && disk.voted_key->id == vote.candidate) || disk.leader_id == vote.candidate);
    // A vote repeated in a later epoch's time answers a retry of the old request; what counts then is the first.
    if (first && !on_disk) {
      return failure("n", vote.voter, " cast a vote for n", vote.candidate, " in epoch ", vote.epoch,
                     " without persisting it; its state on disk is ", disk);
    }
  }
  return {};
}

}  // namespace kraftsim::check
