// MetadataFiles: the sizes of the segments and snapshots in a metadata log directory, as Kafka's retention leaves them.
//
// The simulated replica trims its log at any batch. Kafka deletes whole segments, never the active one, and removes
// files only a minute after it has marked them, so it needs more space (KafkaRaftLog.maybeClean). Indexes are sparse
// files that add less than 1 % and are not counted.
#pragma once

#include <cstdint>
#include <deque>

#include "core/base/ids.hpp"
#include "core/base/periodic.hpp"
#include "core/base/time.hpp"

namespace kraftsim::kraft_host {

struct RetentionConfig {
  std::int64_t segment_bytes = 0;
  kraft::Duration segment_time{};
  std::int64_t retention_bytes = 0;  // negative: no limit
  kraft::Duration retention_time{};  // negative: no limit
  kraft::Duration clean_interval{};
  std::int64_t bytes_between_snapshots = 0;
  kraft::Duration snapshot_interval{};  // zero: snapshots are not time-based
};

class MetadataFiles {
 public:
  explicit MetadataFiles(const RetentionConfig& config) : config_(config) {}

  /// A process opens the log, and removes the files that were marked for deletion.
  void open(kraft::Time now, const RetentionConfig& config);
  /// Applies retention and the delayed deletions that are due.
  void advance(kraft::Time now);
  void reschedule(kraft::Time now, const kraft::NextRun& next_run) {
    kraft::reschedule(next_clean_, "log cleaning", config_.clean_interval, now, next_run);
  }

  void append(kraft::Time now, kraft::Offset end, std::int64_t bytes);
  /// Removes the last `bytes` of the log, which then ends at `end`.
  void truncate(kraft::Offset end, std::int64_t bytes);
  void add_snapshot(kraft::Time now, kraft::Offset end, std::int64_t bytes);
  /// Forgets snapshots that a crash lost.
  void drop_snapshots_after(kraft::Offset end);
  /// Replaces the log and older snapshots by the snapshot that ends at `start`.
  void reset(kraft::Time now, kraft::Offset start);

  [[nodiscard]] const RetentionConfig& config() const { return config_; }
  [[nodiscard]] kraft::Offset end_offset() const { return end_; }
  [[nodiscard]] std::int64_t used_bytes() const { return log_bytes_ + snapshot_bytes_ + deleted_bytes_; }
  [[nodiscard]] std::int64_t log_bytes() const { return log_bytes_; }
  [[nodiscard]] std::int64_t snapshot_bytes() const { return snapshot_bytes_; }
  [[nodiscard]] std::int64_t snapshots() const { return std::ssize(snapshots_); }
  [[nodiscard]] std::int64_t active_segment_bytes() const { return segments_.empty() ? 0 : segments_.back().bytes; }
  /// The number of retention checks that have deleted segments.
  [[nodiscard]] std::int64_t cleanings() const { return cleanings_; }

 private:
  struct File {
    kraft::Offset offset{};  // a segment's base offset, or a snapshot's end offset
    std::int64_t bytes = 0;
    kraft::Time at{};  // when it was created, or marked for deletion
  };

  void clean(kraft::Time now);
  void delete_before(kraft::Time now, kraft::Offset start);
  void mark_first(kraft::Time now, std::deque<File>& files, std::int64_t& total);

  RetentionConfig config_;
  std::deque<File> segments_;
  std::deque<File> snapshots_;
  std::deque<File> deleted_;
  std::int64_t log_bytes_ = 0;
  std::int64_t snapshot_bytes_ = 0;
  std::int64_t deleted_bytes_ = 0;
  std::int64_t cleanings_ = 0;
  kraft::Offset end_{0};
  kraft::Time next_clean_{};
};

}  // namespace kraftsim::kraft_host
