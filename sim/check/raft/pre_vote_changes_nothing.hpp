// PreVoteChangesNothing: to ask whether one could win is no candidacy: who becomes Prospective on its own account
// opens no epoch, asks for none and writes nothing, and who grants a pre-vote has not voted (KIP-996).
#pragma once

#include "core/base/variant.hpp"
#include "sim/check/view.hpp"

namespace kraftsim::check {

class PreVoteChangesNothing {
 public:
  static constexpr Card kCard{"PreVoteChangesNothing",
                              "A pre-vote neither starts a new epoch nor changes the state on disk.", "KIP-996", kDelta,
                              assumes::kNothing};
  static constexpr Facets kLooksAt = about::kElections | about::kStanding;

  [[nodiscard]] Broken check(const Step& step) const {
    const NodeState& before = *step.before;
    const NodeView& now = *step.after;
    if (!same_process(step)) return {};
    // A resigned leader that waited long enough opens an epoch, and may ask in the same breath (KAFKA-18379).
    const bool asks = now.role == kraft::raft::Role::kProspective && before.role != now.role &&
                      before.role != kraft::raft::Role::kResigned && step.timer;
    // At the same time a snapshot may be due, or a cut of the log before one, which are written too.
    const bool writes =
        now.writing && now.log_mark.start == before.log_mark.start && now.snapshot == before.snapshot;
    if (asks && (now.epoch != before.epoch || writes || now.disk_state != before.disk_state)) {
      return failure("n", now.id, " went from epoch ", before.epoch, " to ", now.epoch,
                     " to request pre-votes; its state on disk is ", now.disk_state);
    }
    for (const Message* message : step.sent) {
      if (const auto* asked = get_if<kraft::raft::VoteRequest>(&message->body);
          asked != nullptr && asked->pre_vote && asked->epoch > now.epoch) {
        return failure("n", now.id, " is in epoch ", now.epoch, " but requests pre-votes for epoch ", asked->epoch);
      }
      const auto* answer = get_if<kraft::raft::VoteResponse>(&message->body);
      if (answer == nullptr || !answer->pre_vote || !answer->vote_granted) continue;
      if (now.disk_state.voted_key && now.disk_state.voted_key != before.disk_state.voted_key) {
        return failure("n", now.id, " wrote ", now.disk_state, " for the pre-vote of n", message->to);
      }
    }
    return {};
  }
};

}  // namespace kraftsim::check
