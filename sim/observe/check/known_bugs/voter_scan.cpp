// Mirrors updateState, truncateNewEntries and maybeLoadSnapshot of KRaftControlRecordStateMachine.
#include "sim/observe/check/known_bugs/voter_scan.hpp"

#include "sim/observe/check/detail/raft/log.hpp"

namespace kraftsim::check {

void VoterScan::reload(const NodeView& node) {
  predicted_ = kraft::raft::VoterHistory(*node.configured_voters, node.snapshot, *node.log);
  next_offset_ = node.log->end_offset();
  cause_.reset();
  pruned_up_to_.reset();
}

void VoterScan::observe(const Step& step) {
  const NodeView& node = *step.after;
  const kraft::raft::Log& log = *node.log;
  if (!same_process(step) || next_offset_ < log.start_offset()) return reload(node);
  // truncateOldEntries keeps only the last entry at or before a new snapshot's end offset, which the snapshot excludes.
  if (node.snapshot != nullptr && node.snapshot != step.before->snapshot) {
    const Offset end = node.snapshot->header.end_offset;
    if (node.voter_history->at(end + 1).voters != node.voter_history->at(end).voters) pruned_up_to_ = end;
  }
  if (!step.is_about(about::kLog)) return;
  const bool replaced_by_snapshot = node.snapshot != step.before->snapshot && log.batches().empty();
  if (replaced_by_snapshot) {
    cause_ = KnownBugId::kStaleVoterSetAfterSnapshot;
  } else if (step.is_about(about::kTruncation)) {
    predicted_.truncate_to(log.end_offset());
    // A truncation that exposes a voter set missed earlier is not its cause.
    if (!cause_ || acts_on(node, node.voter_history->latest())) cause_ = KnownBugId::kStaleVoterSet;
  }
  if (log.end_offset() <= next_offset_) return;
  for (std::size_t i = step.first_new_batch; i < log.batches().size(); ++i) {
    if (log.batches()[i]->end_offset() > next_offset_) predicted_.append(*log.batches()[i]);
  }
  next_offset_ = log.end_offset();
}

std::optional<KnownBugId> VoterScan::explain_voters(const NodeView& node) const {
  const bool has_no_history = node.voter_set->size() == 0 || *node.voter_set == *node.configured_voters;
  if (has_no_history && pruned_up_to_ == node.log->end_offset()) return KnownBugId::kVoterSetPruned;
  const bool stale = acts_on(node, predicted_.latest()) && !acts_on(node, node.voter_history->latest());
  return stale ? cause_ : std::nullopt;
}

std::optional<KnownBugId> VoterScan::explain_snapshot(const NodeView& node) const {
  return lists(*node.snapshot, predicted_.at(node.snapshot->header.end_offset)) ? cause_ : std::nullopt;
}

}  // namespace kraftsim::check
