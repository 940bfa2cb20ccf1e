// The availability of every partition, derived from leader and ISR state instead of from the clients' sample.
// A partition is available while it could acknowledge an acks=all write. Client retries and timeouts are not included.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "core/base/time.hpp"
#include "sim/observe/measure/waves.hpp"

namespace kraftsim::measure {

/// Why a partition cannot acknowledge an acks=all write. With the first two it cannot be read either.
enum class PartitionCondition : std::uint8_t {
  kNoLeader,             // the metadata name no leader
  kLeaderUnavailable,    // the leader is down, paused, starting, unreachable for clients, or cannot use its disk
  kUnderMinIsr,          // the ISR is smaller than min.insync.replicas
  kFollowerUnavailable,  // a follower that does not replicate is still in the ISR
};
inline constexpr std::size_t kPartitionConditions = 4;
[[nodiscard]] std::string line(PartitionCondition condition);   // "under_min_isr": the JSON name
[[nodiscard]] std::string title(PartitionCondition condition);  // "ISR below min.insync.replicas"

/// A set of partitions with the same replication settings.
struct PartitionGroup {
  static constexpr std::size_t kMostTopics = 10;
  std::int64_t partitions = 0;
  std::int32_t replicas = 0;
  std::int32_t min_isr = 0;
  std::vector<std::string> topics{};  // the first kMostTopics in alphabetical order, if the scenario asks for them
  bool has_more_topics = false;
};

/// Partitions whose outages began within the same 100 ms and ended within the same 100 ms.
struct PartitionOutage {
  kraft::Time from{};  // the earliest start
  kraft::Time to{};    // the latest end, or the end of the run
  bool open = false;   // they were still unavailable at the end of the run
  kraft::Duration longest{};
  PartitionCondition condition{};  // the one that they spent the most time in
  PartitionGroup group{};
};

/// The longest wait among these partitions, as the wait of all of them.
[[nodiscard]] inline PartitionWait wait_of(const PartitionOutage& outage) {
  return {outage.from, outage.from + outage.longest, outage.group.partitions, !outage.open};
}

/// The number of unavailable partitions by condition, from this time until the next sample.
struct AvailabilitySample {
  kraft::Time at{};
  std::array<std::int64_t, kPartitionConditions> partitions{};

  [[nodiscard]] std::int64_t total() const;
};

enum class LossCause : std::uint8_t {
  kUncleanElection,  // a replica that had fallen behind became the leader
  kPowerLoss,        // the replicas that mattered lost their page cache
  kDiskErased,       // or their disk
};
[[nodiscard]] std::string line(LossCause cause);   // "power_loss": the JSON name
[[nodiscard]] std::string title(LossCause cause);  // "unflushed writes were lost with the power"

/// Partitions that lose acknowledged acks=all records if producers write to them continuously.
struct PartitionLoss {
  kraft::Time at{};  // of the first
  LossCause cause{};
  PartitionGroup group{};
};

struct Availability {
  std::int64_t partitions = 0;                // the most that existed at one time
  std::vector<PartitionOutage> outages{};     // in order of `from`
  std::vector<AvailabilitySample> samples{};  // only the peak and the last, unless the scenario asks for details
  std::vector<PartitionLoss> losses{};        // in order of time; each partition counts once
  /// The most partitions that had no leader in the committed metadata, which is the controller's view.
  std::optional<std::int64_t> controller_offline{};
  /// At least this many of them were still served at one time, by leaders that had not received the change.
  std::int64_t served_while_offline = 0;
  /// Only in saved results of release 0.6.0 or earlier: the longest outage is known to last this long, and no more.
  std::optional<kraft::Duration> longest_at_least{};

  /// The partitions that were unavailable at this time, after all changes at it.
  [[nodiscard]] AvailabilitySample at(kraft::Time time) const;
  [[nodiscard]] kraft::Duration longest() const;
  /// The most partitions that were unavailable at one time.
  [[nodiscard]] std::int64_t peak() const;
  [[nodiscard]] std::int64_t partitions_with_loss() const;
};

}  // namespace kraftsim::measure
