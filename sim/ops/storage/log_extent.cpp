// The length of a corrupt batch is not trusted: the search for the next batch advances byte by byte.
#include "sim/ops/storage/log_extent.hpp"

#include <algorithm>
#include <span>
#include <string>

#include "core/protocol/record_batch.hpp"
#include "sim/ops/log_file.hpp"

namespace kraftsim::tools {
namespace {

void extend_by_intact_batches(const std::string& segment, LogExtent& extent) {
  constexpr std::size_t kMagicPosition = 16;
  constexpr char kBatchMagic = 2;
  for (std::size_t at = 0; at + kMagicPosition < segment.size();) {
    kraft::protocol::Reader in(std::as_bytes(std::span(segment)).subspan(at));
    const auto read = segment[at + kMagicPosition] == kBatchMagic ? kraft::protocol::read_batch(in) : std::nullopt;
    if (!read || !read->checksum_is_right) {
      ++at;
      continue;
    }
    const kraft::protocol::DefaultRecordBatch& batch = read->batch;
    const std::int64_t records = std::int64_t{batch.last_offset_delta} + 1;
    extent.end_offset = std::max(extent.end_offset, kraft::protocol::wrapping_sum(batch.base_offset, records));
    extent.epoch = std::max<std::int64_t>(extent.epoch, batch.partition_leader_epoch);
    at += read->size;
  }
}

}  // namespace

LogExtent read_log_extent(const std::filesystem::path& partition) {
  LogExtent extent;
  std::error_code error;
  for (const auto& entry : std::filesystem::directory_iterator(partition, error)) {
    const bool is_segment = entry.path().extension() == ".log";
    if (!is_segment && entry.path().extension() != ".checkpoint") continue;
    const LogFileName name = name_of(entry.path());
    extent.end_offset = std::max(extent.end_offset, name.offset);
    extent.epoch = std::max(extent.epoch, name.epoch);
    if (is_segment) extend_by_intact_batches(read_log_file(entry.path()), extent);
  }
  return extent;
}

}  // namespace kraftsim::tools
