// Translates the replica's writes into files. TrimLog deletes none, because MetadataFiles applies retention itself.
#include "sim/model/kraft/metadata_disk.hpp"

#include <algorithm>

#include "core/base/overloaded.hpp"

namespace kraftsim::kraft_host {

void MetadataDisk::open(kraft::Time now, const RetentionConfig& config, const kraft::raft::Durable& contents,
                        bool replaced) {
  if (replaced) {
    files_ = MetadataFiles(config);
    batches_.clear();
    last_snapshot_ = kraft::Offset(-1);
    is_full_ = false;
  }
  files_.open(now, config);
  const kraft::Offset latest =
      contents.snapshots.empty() ? kraft::Offset(-1) : contents.snapshots.back()->header.end_offset;
  files_.drop_snapshots_after(latest);
  last_snapshot_ = std::min(last_snapshot_, latest);
  truncate(contents.log.end_offset());
  // A freshly formatted disk has files that no process wrote.
  for (const kraft::records::SnapshotRef& snapshot : contents.snapshots) {
    if (snapshot->header.end_offset > last_snapshot_) add_snapshot(now, *snapshot);
  }
  for (std::size_t i = contents.log.index_of(files_.end_offset()); i < contents.log.batches().size(); ++i) {
    append(now, *contents.log.batches()[i]);
  }
}

void MetadataDisk::write(kraft::Time now, const std::vector<kraft::raft::Write>& writes) {
  files_.advance(now);
  for (const kraft::raft::Write& write : writes) {
    if (is_full_) return;
    visit(kraft::overloaded{
              [&](const kraft::raft::AppendBatches& appended) {
                for (const kraft::records::BatchRef& batch : appended.batches) append(now, *batch);
              },
              [&](const kraft::raft::WriteSnapshot& written) { add_snapshot(now, *written.snapshot); },
              [&](const kraft::raft::TruncateLog& truncated) { truncate(truncated.end_offset); },
              [&](const kraft::raft::ResetLog& reset) {
                files_.reset(now, reset.snapshot_id.offset);
                batches_.clear();
              },
              [&](const kraft::raft::TrimLog& trimmed) {
                while (!batches_.empty() && batches_.front().first <= trimmed.snapshot_id.offset) batches_.pop_front();
              },
              [](const kraft::raft::WriteQuorumState&) {},
          },
          write);
  }
}

bool MetadataDisk::reserve(std::int64_t bytes) {
  is_full_ = is_full_ || files_.used_bytes() + bytes > capacity_;
  has_filled_ = has_filled_ || is_full_;
  peak_bytes_ = std::max(peak_bytes_, is_full_ ? capacity_ : files_.used_bytes() + bytes);
  return !is_full_;
}

void MetadataDisk::append(kraft::Time now, const kraft::records::RecordBatch& batch) {
  if (!reserve(batch.size_bytes)) return;
  files_.append(now, batch.end_offset(), batch.size_bytes);
  batches_.emplace_back(batch.end_offset(), batch.size_bytes);
  if (batch.end_offset() <= highest_offset_) return;
  highest_offset_ = batch.end_offset();
  grown_bytes_ += batch.size_bytes;
}

void MetadataDisk::add_snapshot(kraft::Time now, const kraft::records::Snapshot& snapshot) {
  if (!reserve(snapshot.size_bytes)) return;
  last_snapshot_ = snapshot.header.end_offset;
  files_.add_snapshot(now, last_snapshot_, snapshot.size_bytes);
}

void MetadataDisk::truncate(kraft::Offset end) {
  if (end >= files_.end_offset()) return;
  std::int64_t bytes = 0;
  for (; !batches_.empty() && batches_.back().first > end; batches_.pop_back()) bytes += batches_.back().second;
  files_.truncate(end, bytes);
}

}  // namespace kraftsim::kraft_host
