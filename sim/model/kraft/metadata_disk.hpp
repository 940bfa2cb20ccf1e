// MetadataDisk: the capacity of one node's metadata disk (`disk.size`), and the files that its replica's writes put
// there. A disk that has filled stays full until it is replaced.
#pragma once

#include <cstdint>
#include <deque>
#include <utility>
#include <vector>

#include "core/raft/durable.hpp"
#include "core/raft/step.hpp"
#include "sim/model/kraft/metadata_files.hpp"

namespace kraftsim::kraft_host {

class MetadataDisk {
 public:
  MetadataDisk(std::int64_t capacity, const RetentionConfig& config) : capacity_(capacity), files_(config) {}

  /// A process starts on what crashes have left of the files. `replaced`: the disk is a new one.
  void open(kraft::Time now, const RetentionConfig& config, const kraft::raft::Durable& contents, bool replaced);
  /// Accounts for the writes, up to the first that does not fit.
  void write(kraft::Time now, const std::vector<kraft::raft::Write>& writes);
  /// The log's growth is measured from here.
  void begin_measuring() { grown_bytes_ = 0; }
  void reschedule(kraft::Time now, const kraft::NextRun& next_run) { files_.reschedule(now, next_run); }

  [[nodiscard]] bool is_full() const { return is_full_; }
  /// This disk, or one that it replaced.
  [[nodiscard]] bool has_filled() const { return has_filled_; }
  [[nodiscard]] std::int64_t capacity() const { return capacity_; }
  [[nodiscard]] std::int64_t used_bytes() const { return is_full_ ? capacity_ : files_.used_bytes(); }
  [[nodiscard]] std::int64_t peak_bytes() const { return peak_bytes_; }
  /// Bytes appended at offsets that the node had not reached before.
  [[nodiscard]] std::int64_t grown_bytes() const { return grown_bytes_; }
  [[nodiscard]] const MetadataFiles& files() const { return files_; }

 private:
  [[nodiscard]] bool reserve(std::int64_t bytes);
  void append(kraft::Time now, const kraft::records::RecordBatch& batch);
  void add_snapshot(kraft::Time now, const kraft::records::Snapshot& snapshot);
  void truncate(kraft::Offset end);

  std::int64_t capacity_;
  MetadataFiles files_;
  std::deque<std::pair<kraft::Offset, std::int64_t>> batches_;  // end offset and size, as far as they can be truncated
  kraft::Offset last_snapshot_{-1};
  kraft::Offset highest_offset_{0};
  std::int64_t peak_bytes_ = 0;
  std::int64_t grown_bytes_ = 0;
  bool is_full_ = false;
  bool has_filled_ = false;
};

}  // namespace kraftsim::kraft_host
