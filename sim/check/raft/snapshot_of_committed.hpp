// SnapshotOfCommitted: a snapshot holds what is committed and nothing else: it ends where a committed batch does, in
// that batch's epoch (KIP-630; KAFKA-14618, KAFKA-14619).
#pragma once

#include "sim/check/committed_history.hpp"
#include "sim/check/view.hpp"

namespace kraftsim::check {

class SnapshotOfCommitted {
 public:
  static constexpr Card kCard{"SnapshotOfCommitted", "A snapshot ends at the end of a committed batch.",
                              "KIP-630; KAFKA-14618; KAFKA-14619", kBasic, assumes::kConsensus};
  static constexpr Facets kLooksAt = about::kProcess | about::kSnapshots;

  [[nodiscard]] Broken check(const Step& step, const CommittedHistory& committed) const {
    const NodeView& now = *step.after;
    if (!now.up || now.snapshot == nullptr || now.snapshot->is_bootstrap()) return {};
    if (same_process(step) && step.before->snapshot == now.snapshot) return {};
    const auto& header = now.snapshot->header;
    if (committed.ends_batch(header.end_offset, header.epoch)) return {};
    return failure("n", now.id, " has ", *now.snapshot, "; the committed log ends at ", committed.end());
  }
};

}  // namespace kraftsim::check
