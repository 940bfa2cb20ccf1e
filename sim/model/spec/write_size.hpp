// The weight of a sampled write, and the assumed cost of handling records on a broker.
// The data plane simulates with these numbers, and reports state them.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstdint>

#include "sim/model/spec/recovery_costs.hpp"
#include "sim/model/spec/spec.hpp"

namespace kraftsim::cluster {

/// What the producers of an entry together write to one partition in one interval. Both numbers are positive.
struct WriteSize {
  std::int64_t records = 0;
  std::int64_t record_bytes = 0;
};

/// The size of a record of producers that state no rate.
inline constexpr std::int64_t kSmallRecordBytes = 100;

/// Each producer writes at least one record, so a low rate makes the records smaller.
[[nodiscard]] inline WriteSize write_size(const DataClients& producers) {
  if (producers.rate == 0) return {.records = producers.count, .record_bytes = kSmallRecordBytes};
  const std::int64_t bytes = scaled(producers.rate, producers.every.count(), kNanosPerSecond) / producers.partitions;
  const std::int64_t records =
      std::max<std::int64_t>(producers.count, (bytes + producers.record_size / 2) / producers.record_size);
  return {.records = records, .record_bytes = std::max<std::int64_t>(1, bytes / records)};
}

/// A request takes this much CPU time, and as much again for each kBytesPerRequestCpu of records. Both are assumed.
inline constexpr Duration kRequestCpu = std::chrono::microseconds(100);
inline constexpr std::int64_t kBytesPerRequestCpu = 16'384;
inline constexpr std::int64_t kRequestThreads = 3;  // num.network.threads
inline constexpr std::int64_t kHandlerThreads = 8;  // num.io.threads
/// A shorter time on a broker's CPU or disk counts as a part of the latency of its links.
inline constexpr Duration kShortestServiceTime = std::chrono::milliseconds(1);

}  // namespace kraftsim::cluster
