// CommittedHistory: the one sequence of batches that the cluster has committed, as the nodes' high watermarks revealed
// it, for the invariants that speak of committed records. It judges nothing except in `extend`, which tells when a node
// calls committed what is not what others committed there.
#pragma once

#include <algorithm>
#include <span>
#include <vector>

#include "sim/observe/check/view.hpp"

namespace kraftsim::check {

class CommittedHistory {
 public:
  /// Takes in what the node now calls committed. Says what is wrong if that contradicts the history.
  [[nodiscard, gnu::always_inline]] Broken extend(const Step& step) {
    grew_ = false;
    const NodeView& node = *step.after;
    const Offset committed = committed_by(step);
    if (committed == Offset(0)) return {};
    Cursor& cursor = cursors_[step.index];
    const bool is_compared =
        cursor.incarnation == node.incarnation && cursor.compared >= std::max(committed, node.log->start_offset());
    return is_compared ? Broken() : compare(node, committed, cursor);
  }

  [[nodiscard]] Offset end() const { return batches_.empty() ? Offset(0) : batches_.back()->end_offset(); }
  [[nodiscard]] const std::vector<kraft::records::BatchRef>& batches() const { return batches_; }
  /// True if `extend` made the history longer in this step.
  [[nodiscard]] bool grew() const { return grew_; }
  /// The batches that it grew by.
  [[nodiscard]] std::span<const kraft::records::BatchRef> fresh() const {
    return std::span(batches_).last(grew_ ? batches_.size() - old_size_ : 0);
  }
  /// The batches that begin at or after `from` and before `to`.
  [[nodiscard]] std::span<const kraft::records::BatchRef> between(Offset from, Offset to) const {
    const std::size_t first = index_of(from);
    std::size_t last = first;
    while (last < batches_.size() && batches_[last]->base_offset < to) ++last;
    return std::span(batches_).subspan(first, last - first);
  }
  /// True if a batch of it, of that epoch, ends at `offset`.
  [[nodiscard]] bool ends_batch(Offset offset, Epoch epoch) const {
    const std::size_t next = index_of(offset);
    return next > 0 && batches_[next - 1]->end_offset() == offset && batches_[next - 1]->epoch == epoch;
  }
  /// True if this batch is part of it.
  [[nodiscard]] bool holds(const kraft::records::RecordBatch& batch) const;
  /// True if `log`, up to `end`, holds the last committed batch, or starts after it with a snapshot that does: by log
  /// matching, then, all of them.
  [[nodiscard]] bool is_held_by(const kraft::raft::Log& log, Offset end) const;

 private:
  struct Cursor {
    std::uint64_t incarnation = 0;
    Offset compared{0};  // the node's log agrees with the history up to here
    std::size_t place = 0;  // index_of(compared)
  };
  /// What lies before its high watermark. What a process committed in the step in which it ended nobody saw, but for
  /// the snapshot that it made of it, which the next one finds.
  [[nodiscard]] static Offset committed_by(const Step& step) {
    const NodeView& node = *step.after;
    if (!node.up) return Offset(0);
    const Offset known = node.high_watermark.value_or(Offset(0));
    if (same_process(step) || node.snapshot == nullptr) return known;
    return std::max(known, node.snapshot->header.end_offset);
  }
  [[nodiscard]] Broken compare(const NodeView& node, Offset committed, Cursor& cursor);
  [[nodiscard]] Broken compare_start(const NodeView& node) const;
  [[nodiscard]] std::size_t index_of(Offset offset) const;

  std::vector<kraft::records::BatchRef> batches_;
  PerNode<Cursor> cursors_;
  std::size_t old_size_ = 0;
  bool grew_ = false;
};

}  // namespace kraftsim::check
