// VoteRepeated: whom a voter has voted for hears so again when it asks again: the first answer may have been lost, or
// the candidate may have restarted, and it cannot be elected in this epoch without it (Raft §5.2; nebula#2419). Not
// if it comes back with a log that is behind (§5.4.1).
#pragma once

#include <algorithm>

#include "core/base/variant.hpp"
#include "sim/check/view.hpp"

namespace kraftsim::check {

class VoteRepeated {
 public:
  static constexpr Card kCard{
      "VoteRepeated", "A voter grants its vote again whenever the same candidate requests it with an up-to-date log.",
      "Raft §5.2; nebula#2419", kDelta, assumes::kNothing};
  static constexpr Facets kLooksAt = about::kElections;

  [[nodiscard]] Broken check(const Step& step) const {
    const auto* ask = step.received == nullptr ? nullptr : get_if<kraft::raft::VoteRequest>(&step.received->body);
    if (ask == nullptr || ask->pre_vote || is_for_decided_epoch(*ask) || !same_process(step)) return {};
    const NodeState& before = *step.before;
    // Elsewhere the vote is its own, or the epoch has its leader.
    if (before.role != kraft::raft::Role::kUnattached && before.role != kraft::raft::Role::kProspective) return {};
    if (before.epoch != ask->epoch || before.disk_state.leader_epoch != ask->epoch) return {};
    if (before.disk_state.voted_key != ask->candidate || is_behind(*ask, *step.after->log)) return {};
    const bool said = std::ranges::any_of(step.sent, [&](const Message* message) {
      const auto* vote = get_if<kraft::raft::VoteResponse>(&message->body);
      return vote != nullptr && vote->vote_granted && message->correlation_id == step.received->correlation_id;
    });
    if (said) return {};
    return failure("n", before.id, " has voted for n", ask->candidate.id, " in epoch ", ask->epoch,
                   " but did not grant the repeated request");
  }
};

}  // namespace kraftsim::check
