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
  std::int64_t log_bytes = 0;
  std::int64_t snapshot_bytes = 0;
  std::int64_t peak_bytes = 0;
  bool filled = false;  // a write has failed for lack of space
  // ---- extrapolated from the growth in the run; neither is set if the disk filled or the run was too short ----
  std::optional<kraft::Duration> full_after{};  // from the end of the run
  std::optional<std::int64_t> bounded_at{};     // retention keeps the usage below this
  std::int64_t log_bytes_per_s = 0;
};

}  // namespace kraftsim::cluster
