// SnapshotInLog: a process's latest snapshot ends at a batch boundary of its own log, in the epoch that the log has
// there. A crash may leave a fetched snapshot beside a log that does not reach it; who starts then makes them meet
// (KIP-630; KafkaRaftLog.truncateToLatestSnapshot), or it would vote and fetch by a log that misses what it has.
#pragma once

#include "sim/check/view.hpp"

namespace kraftsim::check {

class SnapshotInLog {
 public:
  static constexpr Card kCard{"SnapshotInLog",
                              "A node's log extends at least to its latest snapshot and is consistent with it.",
                              "KIP-630; KAFKA-14619", kBasic, assumes::kConsensus};
  static constexpr Facets kLooksAt = about::kLogStructure;

  [[nodiscard]] Broken check(const Step& step) const {
    const NodeView& now = *step.after;
    if (!now.up || now.snapshot == nullptr || now.snapshot->is_bootstrap()) return {};
    if (now.log->holds({.offset = now.snapshot->header.end_offset, .epoch = now.snapshot->header.epoch})) return {};
    return failure("n", now.id, " has ", *now.snapshot, ", but its log ends at ", now.log->end_offset(), " in epoch ",
                   now.log->last_epoch());
  }
};

}  // namespace kraftsim::check
