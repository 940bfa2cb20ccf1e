// LeaderAppendOnly: a leader never overwrites or deletes entries of its log, it only appends (Raft §5.3, Figure 3).
// Whoever else does is a follower, and cuts only what its leader says is not in common.
#pragma once

#include "sim/check/view.hpp"

namespace kraftsim::check {

class LeaderAppendOnly {
 public:
  static constexpr Card kCard{"LeaderAppendOnly", "A leader only appends to its log.", "Raft §5.3", kDelta,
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

}  // namespace kraftsim::check
