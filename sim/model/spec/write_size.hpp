// The weight of a sampled write, and the assumed cost of handling records on a broker.
// The data plane simulates with these numbers, and reports state them.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstdint>

#include "sim/model/spec/recovery_costs.hpp"
#include "sim/model/spec/spec.hpp"

namespace kraftsim::cluster {

/// The size of a record of producers that state no rate.
inline constexpr std::int64_t kSmallRecordBytes = 100;
/// Clients with more partitions than this are simulated on a sample of at least this size.
inline constexpr std::int64_t kSmallestSample = 24;
/// Without a rate, a producer writes a record to each of its partitions in every interval, but at most this many.
inline constexpr std::int64_t kMostRecordsWithoutRate = 500;

/// Of producers with a rate.
[[nodiscard]] inline std::int64_t bytes_per_interval(const DataClients& producers) {
  return scaled(producers.rate, producers.every.count(), kNanosPerSecond);
}

/// What the producers of an entry write to all their partitions. Each writes to every simulated partition, so a low
/// rate makes the records smaller.
[[nodiscard]] inline std::int64_t records_per_interval(const DataClients& producers) {
  const std::int64_t most = producers.rate == 0 ? kMostRecordsWithoutRate : kSmallestSample;
  const std::int64_t each =
      producers.is_sampled ? std::min<std::int64_t>(producers.partitions, most) : producers.partitions;
  return std::max(each * producers.count, bytes_per_interval(producers) / producers.record_size);
}

/// A request takes this much CPU time, and as much again for each kBytesPerRequestCpu of records. Both are assumed.
inline constexpr Duration kRequestCpu = std::chrono::microseconds(100);
inline constexpr std::int64_t kBytesPerRequestCpu = 16'384;
inline constexpr std::int64_t kRequestThreads = 3;  // num.network.threads
inline constexpr std::int64_t kHandlerThreads = 8;  // num.io.threads
/// A shorter time on a broker's CPU or disk counts as a part of the latency of its links.
inline constexpr Duration kShortestServiceTime = std::chrono::milliseconds(1);

}  // namespace kraftsim::cluster
