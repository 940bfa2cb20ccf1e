// How far a metadata log reaches although it cannot be replayed. A remedy that discards the log needs to know this.
// Only file names and batch headers are used; the records are not interpreted.
#pragma once

#include <cstdint>
#include <filesystem>

namespace kraftsim::tools {

struct LogExtent {
  std::int64_t end_offset = 0;
  std::int64_t epoch = 0;
};

/// The highest offset and epoch in the names of snapshots and segments and in the batches with a valid checksum, also
/// behind a corrupt one. `partition` is a __cluster_metadata-0 directory. Throws FileError.
[[nodiscard]] LogExtent read_log_extent(const std::filesystem::path& partition);

}  // namespace kraftsim::tools
