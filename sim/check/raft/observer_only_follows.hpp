// ObserverOnlyFollows: a broker counts for nothing in the quorum: it is Unattached or a Follower, and it casts no
// vote (KAFKA-17067).
#pragma once

#include "sim/check/view.hpp"

namespace kraftsim::check {

class ObserverOnlyFollows {
 public:
  static constexpr Card kCard{"ObserverOnlyFollows", "A broker never votes, becomes a candidate or leads the quorum.",
                              "KIP-595; KAFKA-17067", kDelta, assumes::kNothing};
  static constexpr Facets kLooksAt = about::kElections | about::kProcess | about::kStanding;

  [[nodiscard]] Broken check(const Step& step) const {
    const NodeView& now = *step.after;
    if (!cluster::is_broker(now.id)) return {};
    for (const VoteCast& vote : step.votes) {
      return failure("n", vote.voter, " voted for n", vote.candidate, " in epoch ", vote.epoch);
    }
    if (!now.up || now.role == kraft::raft::Role::kUnattached || now.role == kraft::raft::Role::kFollower) return {};
    return failure("n", now.id, " is ", now.role, " of epoch ", now.epoch);
  }
};

}  // namespace kraftsim::check
