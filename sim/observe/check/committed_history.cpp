// The history grows by the first node that sees further; everyone else is compared with it once per batch, and once per
// snapshot that it starts from.
#include "sim/observe/check/committed_history.hpp"

#include <algorithm>

#include "core/base/search.hpp"

namespace kraftsim::check {

Broken CommittedHistory::compare(const NodeView& node, Offset committed, Cursor& cursor) {
  old_size_ = batches_.size();
  if (cursor.incarnation != node.incarnation) cursor = Cursor{.incarnation = node.incarnation};
  if (cursor.compared < node.log->start_offset()) {
    if (Broken broken = compare_start(node)) return broken;
    cursor.compared = node.log->start_offset();
    cursor.place = index_of(cursor.compared);
  }
  if (committed <= cursor.compared) return {};
  const auto& log = node.log->batches();
  std::size_t& place = cursor.place;
  for (std::size_t i = node.log->index_of(cursor.compared); i < log.size() && log[i]->end_offset() <= committed; ++i) {
    const auto& batch = log[i];
    if (place == batches_.size()) {
      batches_.push_back(batch);
      grew_ = true;
    } else if (batches_[place].get() != batch.get() && !batches_[place]->same_content(*batch)) {
      return failure("n", node.id, " committed ", *batch, " where ", *batches_[place], " was committed");
    }
    ++place;
    cursor.compared = batch->end_offset();
  }
  return {};
}

/// What lies before a log's start is in a snapshot: of committed records, up to where one batch of them ends.
Broken CommittedHistory::compare_start(const NodeView& node) const {
  const kraft::raft::OffsetAndEpoch& start = node.log->start();
  const std::size_t next = index_of(start.offset);
  if (start.offset <= end() && next > 0 && batches_[next - 1]->end_offset() == start.offset &&
      batches_[next - 1]->epoch == start.epoch) {
    return {};
  }
  return failure("n", node.id, "'s log starts after a snapshot that ends at ", start, "; the committed log ends at ",
                 end(), (next > 0 ? " and at that offset has " + line(*batches_[next - 1], 1) : std::string()));
}

/// Of the first batch that begins at or after `offset`.
std::size_t CommittedHistory::index_of(Offset offset) const {
  return kraft::partition_point_from_end(batches_, [&](const auto& batch) { return batch->base_offset < offset; });
}

bool CommittedHistory::holds(const kraft::records::RecordBatch& batch) const {
  const std::size_t at = index_of(batch.base_offset);
  return at < batches_.size() && (batches_[at].get() == &batch || batches_[at]->same_content(batch));
}

bool CommittedHistory::is_held_by(const kraft::raft::Log& log, Offset end) const {
  if (batches_.empty()) return true;
  const auto& last = *batches_.back();
  if (last.end_offset() > end) return false;
  if (last.end_offset() <= log.start_offset()) return true;
  const kraft::records::RecordBatch* held = log.find(last.base_offset);
  return held != nullptr && (held == &last || held->same_content(last));
}

}  // namespace kraftsim::check
