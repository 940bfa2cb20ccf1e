// RestartNeverLeads: a process never starts as a leader of an epoch that its disk knows. What it led before may have
// been seen without having been synced; were it to lead on, one (offset, epoch) could stand for two records
// (KAFKA-10527).
#pragma once

#include "sim/check/view.hpp"

namespace kraftsim::check {

class RestartNeverLeads {
 public:
  static constexpr Card kCard{"RestartNeverLeads",
                              "A restarted process does not resume as the leader of an epoch from before the restart.",
                              "KIP-595; KAFKA-10527", kDelta, assumes::kNothing};
  static constexpr Facets kLooksAt = about::kProcess;

  [[nodiscard]] Broken check(const Step& step) const {
    const NodeView& now = *step.after;
    if (!now.up || same_process(step) || now.role != kraft::raft::Role::kLeader) return {};
    // Its disk no longer knows the epoch. LeadershipHeldOnce and ElectionSafety check what comes of that.
    if (now.disk_number != step.before->disk_number) return {};
    if (now.deleted_quorum_states != step.before->deleted_quorum_states) return {};
    // An only voter may well be elected, in a newer epoch, in the moment of its start.
    if (now.epoch > step.before->disk_state.leader_epoch) return {};
    return failure("n", now.id, " started as the leader of epoch ", now.epoch);
  }
};

}  // namespace kraftsim::check
