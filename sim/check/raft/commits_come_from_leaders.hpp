// CommitsComeFromLeaders: only leaders decide what is committed; nobody else knows of a higher watermark than some
// leader has had (KIP-595: it is learnt from Fetch responses).
#pragma once

#include "sim/check/view.hpp"

namespace kraftsim::check {

class CommitsComeFromLeaders {
 public:
  static constexpr Card kCard{"CommitsComeFromLeaders",
                              "No node's high watermark exceeds the highest offset that a leader has committed.",
                              "KIP-595", kDelta, assumes::kConsensus};
  static constexpr Facets kLooksAt = about::kProcess | about::kCommits;

  [[nodiscard, gnu::always_inline]] Broken check(const Step& step) {
    const NodeView& now = *step.after;
    if (!now.up || !now.high_watermark || *now.high_watermark <= made_) return {};
    // One that removed itself resigns in the step that commits it (KIP-853).
    const NodeState& was = *step.before;
    // A single Kafka voter commits what it appends, and may learn of a newer epoch in the same call of poll.
    const bool led = same_process(step) && was.role == kraft::raft::Role::kLeader &&
                     (was.epoch == now.epoch || (now.is_external() && now.voter_set->size() == 1));
    if (now.role == kraft::raft::Role::kLeader || led) {
      made_ = *now.high_watermark;
      return {};
    }
    return failure("n", now.id, ", ", now.role, " of epoch ", now.epoch, ", has a high watermark of ",
                   *now.high_watermark, "; no leader committed past ", made_);
  }

 private:
  Offset made_{0};
};

}  // namespace kraftsim::check
