// A file that is first written between two wake-ups has expired at the sixth wake-up after the later one.
#include "sim/model/data/page_cache.hpp"

#include <algorithm>
#include <utility>

#include "core/base/check.hpp"
#include "sim/model/data/replica_manager.hpp"
#include "sim/model/spec/recovery_costs.hpp"

namespace kraftsim::data {

static_assert(kDirtyExpiry % kFlusherInterval == kraft::Duration{});

/// The time since a log's last writeback is uniform below kWritebackDelay.
kraft::Duration mean_unwritten(kraft::Duration after_disk) {
  if (after_disk >= kraft::Duration{}) return after_disk + kWritebackDelay / 2;
  const std::int64_t longest = std::max(kraft::Duration{}, kWritebackDelay + after_disk).count();
  return kraft::Duration(cluster::scaled(longest, longest, 2 * kWritebackDelay.count()));
}

PageCache::PageCache(std::size_t logs, kraft::Rng rng)
    : phase_(rng.between({}, kWritebackDelay) % kWritebackDelay),
      next_wakeup_(phase_ % kFlusherInterval),
      files_(logs) {
  constexpr std::uint64_t kWakeups = kWritebackDelay / kFlusherInterval;
  for (File& file : files_) file.expiry = kFlusherInterval * static_cast<std::int64_t>(rng.below(kWakeups));
}

void PageCache::wake_up(kraft::Time until, ReplicaManager& replicas) {
  ENSURE_GE(until, next_wakeup_);
  for (std::int32_t index = 0; File & file : files_) {
    PartitionLog& log = replicas.log(PartitionIndex(index++));
    const bool is_dirty = log.flushed() < log.end();
    if (is_dirty && file.due == kraft::kNever) file.due = next_wakeup_ + std::exchange(file.expiry, kDirtyExpiry);
    if (is_dirty && file.due > until) continue;
    log.flush();
    file.due = kraft::kNever;
  }
  next_wakeup_ += ((until - next_wakeup_) / kFlusherInterval + 1) * kFlusherInterval;
}

kraft::Time PageCache::last_writeback(kraft::Time until) const {
  return until - (until.time_since_epoch() + kWritebackDelay - phase_) % kWritebackDelay;
}

void PageCache::sync(ReplicaManager& replicas) {
  for (std::int32_t index = 0; File & file : files_) {
    replicas.log(PartitionIndex(index++)).flush();
    file.due = kraft::kNever;
  }
}

bool PageCache::drop(ReplicaManager& replicas) {
  bool has_lost = false;
  for (std::int32_t index = 0; File & file : files_) {
    PartitionLog& log = replicas.log(PartitionIndex(index++));
    has_lost = has_lost || log.flushed() < log.end();
    log.truncate(log.flushed());
    file.due = kraft::kNever;
  }
  return has_lost;
}

void PageCache::begin_sample(const ReplicaManager& replicas) {
  for (std::int32_t index = 0; File & file : files_) file.end_at_sample = replicas.log(PartitionIndex(index++)).end();
}

void PageCache::skip(kraft::Time now, kraft::Duration length, ReplicaManager& replicas) {
  for (std::int32_t index = 0; File & file : files_) {
    PartitionLog& log = replicas.log(PartitionIndex(index++));
    if (log.end() != file.end_at_sample || log.flushed() == log.end()) continue;
    if (file.due == kraft::kNever) file.due = next_wakeup_ + std::exchange(file.expiry, kDirtyExpiry);
    file.due -= length;
    if (file.due > now) continue;
    log.flush();
    file.due = kraft::kNever;
  }
}

}  // namespace kraftsim::data
