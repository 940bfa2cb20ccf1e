// The part of the operating system's page cache that decides which appends survive a power loss.
// Kafka does not fsync topic logs by default. Linux ages files, and not pages: its flusher wakes periodically, and
// writes back every file whose first dirty page has expired (wb_check_old_data_flush in fs/fs-writeback.c).
#pragma once

#include <chrono>
#include <cstddef>
#include <vector>

#include "core/base/ids.hpp"
#include "core/base/rng.hpp"
#include "core/base/time.hpp"

namespace kraftsim::data {

class ReplicaManager;

inline constexpr kraft::Duration kDirtyExpiry = std::chrono::seconds(30);     // vm.dirty_expire_centisecs
inline constexpr kraft::Duration kFlusherInterval = std::chrono::seconds(5);  // vm.dirty_writeback_centisecs
/// A write reaches a working disk within this time. It is also the period of a log that is written continuously.
inline constexpr kraft::Duration kWritebackDelay = kDirtyExpiry + kFlusherInterval;

/// The duration of continuous writes that a log lacks after a power loss, as the mean over many logs. The writes ended
/// `after_disk` later than the disk's last operation: later in a stall, and earlier if the process had ended.
[[nodiscard]] kraft::Duration mean_unwritten(kraft::Duration after_disk);

/// Writes back the logs of one broker. It outlives the broker's processes.
///
/// It acts only when it is called, so `write_back` must come before each append. Every append that it has not seen then
/// precedes `next_wakeup_`. The cluster has been running for long, so each log begins at a random point of its period.
class PageCache {
 public:
  PageCache(std::size_t logs, kraft::Rng rng);

  /// Runs the flusher until that time, which stands still while the disk is stalled.
  void write_back(kraft::Time until, ReplicaManager& replicas) {
    if (until >= next_wakeup_) wake_up(until, replicas);
  }
  /// When a log that is written continuously was last written back.
  [[nodiscard]] kraft::Time last_writeback(kraft::Time until) const;
  /// A clean shutdown syncs every log.
  void sync(ReplicaManager& replicas);
  /// The power fails. Returns whether a log has lost records.
  bool drop(ReplicaManager& replicas);

  /// The logs that grow from now on would also do so in skipped time, so they keep their place in the period.
  void begin_sample(const ReplicaManager& replicas);
  void skip(kraft::Time now, kraft::Duration length, ReplicaManager& replicas);

 private:
  struct File {
    kraft::Duration expiry{};         // from the first wake-up that finds it dirty; random the first time
    kraft::Time due = kraft::kNever;  // kNever: it was clean at the last wake-up
    kraft::Offset end_at_sample{0};
  };

  void wake_up(kraft::Time until, ReplicaManager& replicas);

  kraft::Duration phase_;  // below kWritebackDelay
  kraft::Time next_wakeup_;
  std::vector<File> files_;  // by partition
};

}  // namespace kraftsim::data
