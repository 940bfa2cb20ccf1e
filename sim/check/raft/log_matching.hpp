// LogMatching: if two logs hold a record with the same offset and epoch, they are the same up to there (Raft §5.3).
//
// Checked batch by batch: the first log to hold a batch at (epoch, offset) fixes its content and the epoch before it;
// every other must agree. Agreement on each predecessor gives agreement on the whole prefix, by induction.
#pragma once

#include <vector>

#include "sim/check/per_epoch.hpp"
#include "sim/check/view.hpp"

namespace kraftsim::check {

class LogMatching {
 public:
  static constexpr Card kCard{"LogMatching", "Logs that share an (offset, epoch) are identical up to that record.",
                              "Raft §5.3; KIP-595", kBasic, assumes::kConsensus};
  static constexpr Facets kLooksAt = about::kProcess | about::kStanding | about::kLog | about::kDisk;

  [[nodiscard, gnu::always_inline]] Broken check(const Step& step) {
    const NodeView& node = *step.after;
    if (!node.up) return {};
    // What a leader has not synced and nobody has fetched from it never was: if it crashes it may win the same epoch
    // again (its vote is all that is on its disk) and write another first record. Who fetches it is looked at as well.
    // (One that shuts down resigns in the step in which it is elected.)
    const bool leads = is_of_its_own(node.role) || is_of_its_own(step.before->role);
    const LogMark& seen = leads ? step.before->disk_mark : step.before->log_mark;
    if (same_process(step) && seen == (leads ? node.disk_mark : node.log_mark)) return {};
    return check_log(step, leads ? *node.disk_log : *node.log, seen);
  }

 private:
  struct Entry {
    kraft::records::BatchRef batch;
    Epoch epoch_before;
  };
  /// The end of a log may be its owner's alone.
  static bool is_of_its_own(kraft::raft::Role role) {
    return role == kraft::raft::Role::kLeader || role == kraft::raft::Role::kResigned;
  }
  [[nodiscard]] Broken check_log(const Step& step, const kraft::raft::Log& log, const LogMark& seen);
  [[nodiscard]] Broken check_batch(NodeId node, const kraft::records::BatchRef& batch, Epoch epoch_before);

  PerEpoch<std::vector<Entry>> known_;  // by base offset within each epoch
};

}  // namespace kraftsim::check
