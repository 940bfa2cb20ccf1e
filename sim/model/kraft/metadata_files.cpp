// Follows KafkaRaftLog.cleanSnapshots and deleteBeforeSnapshot, and LogSegment.shouldRoll.
#include "sim/model/kraft/metadata_files.hpp"

#include <algorithm>
#include <chrono>

namespace kraftsim::kraft_host {
namespace {

constexpr kraft::Duration kFileDeleteDelay = std::chrono::seconds(60);  // fixed for the metadata log

}  // namespace

void MetadataFiles::open(kraft::Time now, const RetentionConfig& config) {
  config_ = config;
  deleted_.clear();
  deleted_bytes_ = 0;
  next_clean_ = now + config_.clean_interval;
}

void MetadataFiles::advance(kraft::Time now) {
  if (now >= next_clean_) {
    const kraft::Time due = next_clean_ + (now - next_clean_) / config_.clean_interval * config_.clean_interval;
    clean(due);
    next_clean_ = due + config_.clean_interval;
  }
  while (!deleted_.empty() && deleted_.front().at + kFileDeleteDelay <= now) {
    deleted_bytes_ -= deleted_.front().bytes;
    deleted_.pop_front();
  }
}

void MetadataFiles::append(kraft::Time now, kraft::Offset end, std::int64_t bytes) {
  const bool rolls = segments_.empty() || segments_.back().bytes + bytes > config_.segment_bytes ||
                     now - segments_.back().at > config_.segment_time;
  if (rolls) segments_.push_back({.offset = end_, .bytes = 0, .at = now});
  segments_.back().bytes += bytes;
  log_bytes_ += bytes;
  end_ = end;
}

void MetadataFiles::truncate(kraft::Offset end, std::int64_t bytes) {
  end_ = end;
  while (bytes > 0 && !segments_.empty()) {
    const std::int64_t removed = std::min(bytes, segments_.back().bytes);
    segments_.back().bytes -= removed;
    log_bytes_ -= removed;
    bytes -= removed;
    if (segments_.back().bytes == 0) segments_.pop_back();
  }
}

void MetadataFiles::add_snapshot(kraft::Time now, kraft::Offset end, std::int64_t bytes) {
  snapshots_.push_back({.offset = end, .bytes = bytes, .at = now});
  snapshot_bytes_ += bytes;
}

void MetadataFiles::drop_snapshots_after(kraft::Offset end) {
  while (!snapshots_.empty() && snapshots_.back().offset > end) {
    snapshot_bytes_ -= snapshots_.back().bytes;
    snapshots_.pop_back();
  }
}

void MetadataFiles::reset(kraft::Time now, kraft::Offset start) {
  while (!segments_.empty()) mark_first(now, segments_, log_bytes_);
  delete_before(now, start);
  end_ = start;
}

/// The latest snapshot is always kept, so nothing is deleted before there are two.
void MetadataFiles::clean(kraft::Time now) {
  const std::size_t segments = segments_.size();
  while (snapshots_.size() > 1) {
    const bool too_large = config_.retention_bytes >= 0 && log_bytes_ + snapshot_bytes_ > config_.retention_bytes;
    const bool too_old =
        config_.retention_time >= kraft::Duration::zero() && now - snapshots_.front().at > config_.retention_time;
    if (!too_large && !too_old) break;
    mark_first(now, snapshots_, snapshot_bytes_);
    delete_before(now, snapshots_.front().offset);
  }
  if (segments_.size() < segments) ++cleanings_;
}

void MetadataFiles::delete_before(kraft::Time now, kraft::Offset start) {
  while (segments_.size() > 1 && segments_[1].offset <= start) mark_first(now, segments_, log_bytes_);
  while (!snapshots_.empty() && snapshots_.front().offset < start) mark_first(now, snapshots_, snapshot_bytes_);
}

void MetadataFiles::mark_first(kraft::Time now, std::deque<File>& files, std::int64_t& total) {
  const File& file = files.front();
  deleted_.push_back({.offset = file.offset, .bytes = file.bytes, .at = now});
  deleted_bytes_ += file.bytes;
  total -= file.bytes;
  files.pop_front();
}

}  // namespace kraftsim::kraft_host
