// RemovedLeaderResigns: a leader that its own voters leave out leads on until that is committed, and no longer
// (KIP-853; Raft thesis §4.2.2).
#pragma once

#include "sim/check/view.hpp"

namespace kraftsim::check {

class RemovedLeaderResigns {
 public:
  static constexpr Card kCard{"RemovedLeaderResigns",
                              "A leader resigns once its removal from the voter set is committed.",
                              "KIP-853; Raft thesis §4.2.2", kBasic, assumes::kNothing};
  static constexpr Facets kLooksAt = about::kCommits | about::kWriting;

  [[nodiscard, gnu::always_inline]] Broken check(const Step& step) const {
    const NodeView& now = *step.after;
    if (!now.up || now.role != kraft::raft::Role::kLeader || now.writing || now.voter_history == nullptr) return {};
    // Kafka resigns at its next poll (LeaderState.requestResign), which is still due after a write in the same poll.
    if (now.is_external() && now.wake_at <= step.local) return {};
    const auto& latest = now.voter_history->latest();
    if (latest.voters.contains(now.id) || now.high_watermark <= std::optional(latest.offset)) return {};
    return failure("n", now.id, " leads epoch ", now.epoch, " although its removal at ", latest.offset,
                   " is committed");
  }
};

}  // namespace kraftsim::check
