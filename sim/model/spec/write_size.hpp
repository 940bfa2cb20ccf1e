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

/// Linux's default net.ipv4.tcp_wmem maximum, which a producer can send to a broker that does not read.
inline constexpr std::int64_t kProducerSocketBytes = 4 << 20;

/// If each of the producers writes one record to each of its partitions.
[[nodiscard]] inline std::int64_t bytes_of_one_record_each(const DataClients& producers) {
  return scaled(producers.record_size, std::int64_t{producers.count} * producers.partitions);
}
/// If they do so in every interval.
[[nodiscard]] inline std::int64_t rate_of_one_record_each(const DataClients& producers) {
  return scaled(bytes_of_one_record_each(producers), kNanosPerSecond, producers.every.count());
}
/// Their records arrive evenly at a pace that is not that of `every`, which then only samples them.
[[nodiscard]] inline bool is_stream(const DataClients& producers) {
  return producers.rate > 0 && producers.rate != rate_of_one_record_each(producers);
}

/// What the producers of an entry write to all their partitions in the time `every`, rounded up.
[[nodiscard]] inline std::int64_t records_per_interval(const DataClients& producers) {
  if (is_stream(producers)) {
    return (scaled(producers.rate, producers.every.count(), kNanosPerSecond) - 1) / producers.record_size + 1;
  }
  const bool is_limited = producers.rate == 0 && producers.is_sampled;
  return std::min<std::int64_t>(producers.partitions, is_limited ? kMostRecordsWithoutRate : kSaturated) *
         producers.count;
}

/// A request takes this much CPU time, and as much again for each kBytesPerRequestCpu of records. Both are assumed.
inline constexpr Duration kRequestCpu = std::chrono::microseconds(100);
inline constexpr std::int64_t kBytesPerRequestCpu = 16'384;
inline constexpr std::int64_t kRequestThreads = 3;  // num.network.threads
inline constexpr std::int64_t kHandlerThreads = 8;  // num.io.threads
/// A shorter time on a broker's CPU or disk counts as a part of the latency of its links.
inline constexpr Duration kShortestServiceTime = std::chrono::milliseconds(1);

}  // namespace kraftsim::cluster
