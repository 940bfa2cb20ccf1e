// The space that the metadata log and its snapshots take on a node's disk, and how it is expected to grow.
// Only nodes with a `disk.size` are accounted for.
#pragma once

#include <cstdint>
#include <optional>

#include "core/base/ids.hpp"
#include "core/base/time.hpp"

namespace kraftsim::cluster {

/// Sizes are in bytes.
struct DiskUsage {
  kraft::NodeId node{};
  std::int64_t capacity = 0;
  std::int64_t peak_bytes = 0;
  bool filled = false;  // a write has failed for lack of space

  // ---- a forecast; there is none if the disk filled, the run was too short or the log did not grow ----
  std::optional<kraft::Duration> full_after{};  // from the end of the run
  std::optional<std::int64_t> bounded_at{};     // or else: retention keeps the usage at or below this
  std::int64_t log_bytes_per_hour = 0;          // the growth that was observed
  std::int64_t snapshot_bytes = 0;              // of one snapshot of the metadata at the end of the run
  std::int64_t segment_bytes = 0;               // metadata.log.segment.bytes
  bool held_by_segment = false;                 // when the disk fills, most of it is the active segment
};

}  // namespace kraftsim::cluster
