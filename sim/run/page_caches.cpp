// Dirty bytes are a quantity that changes linearly between updates.
#include "sim/run/page_caches.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

#include "sim/cluster/recovery_spec.hpp"
#include "sim/data/data_plane.hpp"
#include "sim/run/due.hpp"

namespace kraftsim::scenario {
namespace {

/// While a disk is overloaded, restarts and the healing of a liveness phase are noticed within this time.
constexpr kraft::Duration kPageCachePoll = std::chrono::milliseconds(250);

/// The rate at which a fault lets the disk write; none if it does not limit it.
std::optional<std::int64_t> limited_disk_rate(const world::World& world, kraft::NodeId broker) {
  const world::Disk& disk = world.disk(broker);
  if (disk.stalled_until() > world.now()) return 0;
  return disk.slowed_bandwidth() > 0 ? std::optional(disk.slowed_bandwidth()) : std::nullopt;
}

std::int64_t bytes_dirtied(std::int64_t rate, kraft::Duration time, std::int64_t limit) {
  __extension__ using Wide = __int128;
  return static_cast<std::int64_t>(std::clamp<Wide>(Wide{rate} * time.count() / 1'000'000'000, -limit, limit));
}

/// Rounded up, and at most ten years.
kraft::Duration time_to_dirty(std::int64_t bytes, std::int64_t rate) {
  constexpr std::int64_t kMostSeconds = std::int64_t{10} * 365 * 86'400;
  if (bytes / rate >= kMostSeconds) return std::chrono::seconds(kMostSeconds);
  return world::transfer_time(bytes, rate) + kraft::Duration(1);
}

}  // namespace

void PageCaches::begin(const cluster::ClusterSpec& spec, const cluster::ControlPlane& plane) {
  if (!spec.recovery) return;
  capacity_ = spec.recovery->page_cache;
  for (const cluster::NodeSpec& broker : spec.brokers) {
    caches_[broker.id].disk_rate = spec.recovery->disk_bandwidth_of(broker) * broker.log_dirs;
  }
  for (const cluster::PartitionStatus& partition : plane.partitions()) {
    for (const kraft::NodeId replica : partition.replicas) {
      const auto cache = caches_.find(replica);
      if (cache != caches_.end()) cache->second.inbound_rate += spec.recovery->partition_rate();
    }
  }
}

void PageCaches::update(cluster::ControlPlane& plane, std::vector<cluster::Observation>& observations) {
  if (caches_.empty()) return;
  world::World& world = plane.world();
  kraft::Time next = kraft::kNever;
  for (auto& [broker, cache] : caches_) next = std::min(next, update(plane, broker, cache, observations));
  if (std::exchange(next_update_at_, next) == next) return;
  world.cancel(next_update_);
  if (next != kraft::kNever) next_update_ = schedule(world, next, Due::kPageCache, 0);
}

/// Returns when the broker needs its next update.
kraft::Time PageCaches::update(cluster::ControlPlane& plane, kraft::NodeId broker, Cache& cache,
                               std::vector<cluster::Observation>& observations) const {
  world::World& world = plane.world();
  const kraft::Time now = world.now();
  const std::int64_t dirtied = bytes_dirtied(cache.growth, now - cache.since, capacity_);
  const std::int64_t dirty =
      world.has_power(broker) ? std::clamp<std::int64_t>(cache.dirty_bytes + dirtied, 0, capacity_) : 0;

  const std::optional<std::int64_t> limit = limited_disk_rate(world, broker);
  const std::int64_t disk_rate = std::min(cache.disk_rate, limit.value_or(cache.disk_rate));
  const bool overloaded = limit && disk_rate < cache.inbound_rate;
  const bool receives = world.process(broker) == world::ProcessState::kUp;
  std::int64_t growth = (receives ? cache.inbound_rate : 0) - disk_rate;
  if (!overloaded) growth = std::min<std::int64_t>(growth, 0);
  if (growth != cache.growth || !world.has_power(broker)) {
    cache.since = now;
    cache.dirty_bytes = dirty;
    cache.growth = growth;
  }

  const auto observe = [&](cluster::Fact fact) {
    observations.push_back({.at = now, .event = world.current_event(), .node = broker, .fact = std::move(fact)});
  };
  const std::int64_t room = capacity_ - dirty;
  if (overloaded != cache.overloaded) {
    cache.overloaded = overloaded;
    observe(cluster::DiskOverloaded{
        .overloaded = overloaded,
        .page_cache = capacity_,
        .inbound_rate = cache.inbound_rate,
        .disk_rate = disk_rate,
        .full_after = overloaded ? time_to_dirty(room, cache.inbound_rate - disk_rate) : kraft::Duration{}});
  }
  if (const bool blocked = overloaded && room == 0; blocked != world.appends_blocked(broker)) {
    blocked ? world.block_appends({broker, data::DataPlane::kThread}) : world.resume_appends(broker);
    const auto led = std::ranges::count(plane.partitions(), std::optional(broker), &cluster::PartitionStatus::leader);
    observe(cluster::AppendsBlocked{.blocked = blocked, .led = led});
  }
  if (!overloaded) return kraft::kNever;
  kraft::Time next = now + (kPageCachePoll - now.time_since_epoch() % kPageCachePoll);
  if (room > 0 && growth > 0) next = std::min(next, cache.since + time_to_dirty(capacity_ - cache.dirty_bytes, growth));
  const kraft::Time stall_ends = world.disk(broker).stalled_until();
  return stall_ends > now ? std::min(next, stall_ends) : next;
}

}  // namespace kraftsim::scenario
