// CandidacyNeedsPreVotes: nobody opens a new epoch unless a majority of the voters said, in the present one, that it
// could win (KIP-996). Counted where the answers leave. A process that starts as the candidate it was asks for no
// leave again.
#pragma once

#include <map>
#include <utility>

#include "core/base/variant.hpp"
#include "sim/check/view.hpp"

namespace kraftsim::check {

class CandidacyNeedsPreVotes {
 public:
  static constexpr Card kCard{
      "CandidacyNeedsPreVotes",
      "A node becomes a candidate only after a majority granted it pre-votes in the previous epoch, or a voter "
      "turned out not to support pre-vote.",
      "KIP-996; Raft thesis §9.6", kDelta, assumes::kNothing};
  static constexpr Facets kLooksAt = about::kElections | about::kStanding;

  [[nodiscard]] Broken check(const Step& step) {
    for (const Message* message : step.sent) {
      const auto* answer = get_if<kraft::raft::VoteResponse>(&message->body);
      if (answer != nullptr && answer->pre_vote && answer->vote_granted) {
        granted_[{message->to, message->from}] = answer->leader.epoch;
      }
    }
    const NodeView& now = *step.after;
    if (!same_process(step) || now.role != kraft::raft::Role::kCandidate || now.epoch == step.before->epoch) return {};
    if (now.voter_set == nullptr || !now.config->election.pre_vote) return {};
    const auto* const response =
        step.received == nullptr ? nullptr : get_if<kraft::raft::VoteResponse>(&step.received->body);
    if (response != nullptr && response->error == kraft::Error::kUnsupportedVersion) return {};
    std::size_t granted = 0;
    for (const auto& voter : now.voter_set->voters()) {
      const auto answer = granted_.find({now.id, voter.id});
      if (voter.id == now.id || (answer != granted_.end() && answer->second == step.before->epoch)) ++granted;
    }
    if (granted >= majority_size(*now.voter_set)) return {};
    return failure("n", now.id, " is a candidate in epoch ", now.epoch, " with ", granted, " pre-votes of ",
                   now.voter_set->size());
  }

 private:
  std::map<std::pair<NodeId, NodeId>, Epoch> granted_;  // by candidate and voter: the epoch of the last one
};

}  // namespace kraftsim::check
