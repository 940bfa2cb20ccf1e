// SnapshotAtLogStart: what a log no longer has is in a snapshot: a log that does not start at 0 has one that reaches
// its start, in memory and on disk (KIP-630; KAFKA-14238, KAFKA-14240).
#pragma once

#include "sim/check/view.hpp"

namespace kraftsim::check {

class SnapshotAtLogStart {
 public:
  static constexpr Card kCard{"SnapshotAtLogStart",
                              "A node has a snapshot that covers all records before its log start offset.",
                              "KIP-630; KAFKA-14238; KAFKA-14240", kBasic, assumes::kNothing};
  static constexpr Facets kLooksAt = about::kProcess | about::kLogStart | about::kSnapshots;

  [[nodiscard]] Broken check(const Step& step) const {
    const NodeView& now = *step.after;
    if (now.up && !covers(now.snapshot, *now.log)) {
      return failure("n", now.id, "'s log starts at ", now.log->start_offset(),
                     ", but no snapshot covers the earlier records");
    }
    if (covers(now.disk_snapshot, *now.disk_log)) return {};
    return failure("n", now.id, "'s log on disk starts at ", now.disk_log->start_offset(),
                   ", but no snapshot covers the earlier records");
  }

 private:
  static bool covers(const kraft::records::Snapshot* snapshot, const kraft::raft::Log& log) {
    return log.start_offset() == Offset(0) ||
           (snapshot != nullptr && snapshot->header.end_offset >= log.start_offset());
  }
};

}  // namespace kraftsim::check
