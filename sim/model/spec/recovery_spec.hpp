// RecoverySpec: the data sizes, byte rates and hardware limits from which start-up, log recovery and replica catch-up
// times follow.
//
// Every value is resolved: the scenario's, or else the profile's, or else the default below.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <iterator>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "sim/model/spec/spec.hpp"

namespace kraftsim::cluster {

inline constexpr std::int64_t kMegabyte = 1'000'000;
inline constexpr std::int64_t kDefaultPartitionSize = 100 * kMegabyte;
inline constexpr std::int64_t kDefaultProduceRatePerBroker = kMegabyte;

/// The size of one replica of each partition in a group of topics.
struct PartitionSize {
  std::int64_t bytes = kDefaultPartitionSize;
  bool stated = false;  // by the scenario; only a stated size bounds a follower's backlog
  bool is_own = false;  // it is stated for this topic, and not for all
  friend bool operator==(const PartitionSize&, const PartitionSize&) = default;
};

/// What is written to one partition, as the total rate if every initial partition received as much. A rate per
/// partition would lose low rates to rounding.
struct WriteRate {
  std::int64_t total = 0;
  std::int64_t without_min_isr = 0;  // the part that is written with acks=0 or acks=1
  friend bool operator==(const WriteRate&, const WriteRate&) = default;
};

/// Of the brokers' log directories. On ext4, appends to a stalled disk block at the next commit of the journal. On XFS
/// they continue until the page cache is full.
enum class FileSystem : std::uint8_t { kExt4, kXfs };
inline constexpr Duration kJournalCommitInterval = std::chrono::seconds(5);  // ext4's mount option `commit`

/// Sizes are in bytes, and rates in bytes per second. All rates except `produce_rate` are positive.
struct RecoverySpec {
  // ---- data ----
  std::vector<PartitionSize> partition_sizes{};  // by index in ClusterSpec::topics; none for an implicit topic
  std::int64_t partitions = 0;                   // of all initial topics
  std::int64_t produce_rate = 0;                 // in total
  bool produce_rate_stated = false;
  std::vector<WriteRate> write_rates{WriteRate{}};  // all differ
  /// An index in `write_rates`, which holds from this number of a topic and of a partition until the next.
  std::map<std::pair<std::int32_t, std::int32_t>, std::int32_t> write_rates_from{{{0, 0}, 0}};

  // ---- machines ----
  Duration process_start = std::chrono::seconds(3);   // from the start of the JVM until Kafka's first request
  std::int64_t page_cache = 4000 * kMegabyte;         // of each broker
  std::int64_t disk_bandwidth = 400 * kMegabyte;      // of each log directory; see `disk_bandwidth_of`
  std::int64_t network_bandwidth = 1250 * kMegabyte;  // of each broker's interface, in each direction
  std::int32_t disk_concurrency = 16;                 // recovery threads that one log directory can keep busy
  FileSystem file_system = FileSystem::kExt4;

  /// The part of a link's one-way latency that is spent in JVM threads, and so is not in TCP's round trip.
  Duration thread_latency{};

  // ---- Kafka's speed ----
  Duration log_load = std::chrono::milliseconds(5);       // per log and thread, after a clean shutdown
  Duration log_recovery = std::chrono::milliseconds(20);  // the same after an unclean one, without reading segments
  std::int64_t recovery_rate = 800 * kMegabyte;           // at which one recovery thread validates segments
  std::int64_t fetcher_rate = 100 * kMegabyte;            // at which one replica fetcher thread copies

  /// The produce rate of a partition with this WriteRate::total, rounded up.
  [[nodiscard]] std::int64_t partition_rate(std::int64_t total) const {
    return partitions == 0 ? 0 : (total + partitions - 1) / partitions;
  }
  /// The mean of all partitions.
  [[nodiscard]] std::int64_t partition_rate() const { return partition_rate(produce_rate); }
  [[nodiscard]] std::int32_t write_rate_index(std::int32_t topic, std::int32_t partition) const {
    return write_rates.size() == 1 ? 0 : std::prev(write_rates_from.upper_bound({topic, partition}))->second;
  }
  [[nodiscard]] const WriteRate& write_rate(std::int32_t index) const {
    return write_rates[static_cast<std::size_t>(index)];
  }
  /// TCP's round trip, given the latencies of both directions together.
  [[nodiscard]] Duration round_trip(Duration latencies) const {
    return std::max(Duration{}, latencies - 2 * thread_latency);
  }
  /// Of one log directory. The broker's own `disk.bandwidth` takes precedence.
  [[nodiscard]] std::int64_t disk_bandwidth_of(const NodeSpec& broker) const {
    return broker.disk.bandwidth_bytes_per_s > 0 ? broker.disk.bandwidth_bytes_per_s : disk_bandwidth;
  }
  friend bool operator==(const RecoverySpec&, const RecoverySpec&) = default;
};

/// The sizes and rates that a run assumes, as sentences for reports.
[[nodiscard]] std::vector<std::string> describe_assumptions(const ClusterSpec& spec);

/// An upper estimate of the time that a broker needs to load its logs after an unclean shutdown.
[[nodiscard]] Duration log_recovery_allowance(const ClusterSpec& spec);
/// An upper estimate of the time from a broker's start until it is in sync again, if it was down for `downtime` or has
/// lost its disk. None if it may never catch up.
[[nodiscard]] std::optional<Duration> recovery_allowance(const ClusterSpec& spec, Duration downtime,
                                                         bool wiped = false);

}  // namespace kraftsim::cluster
