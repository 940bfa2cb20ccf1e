// Dirty bytes are a quantity that changes linearly between updates.
#include "sim/run/page_caches.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

#include "core/base/rng.hpp"
#include "sim/model/data/data_plane.hpp"
#include "sim/model/spec/recovery_spec.hpp"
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

kraft::Time next_journal_commit(kraft::Time now, kraft::Duration phase) {
  using cluster::kJournalCommitInterval;
  return now + kJournalCommitInterval - (now.time_since_epoch() + phase) % kJournalCommitInterval;
}

}  // namespace

void PageCaches::begin(const cluster::ClusterSpec& spec, const data::PartitionClasses& classes) {
  capacity_ = spec.recovery->page_cache;
  for (const cluster::NodeSpec& broker : spec.brokers) {
    caches_[broker.id].disk_rate = spec.recovery->disk_bandwidth_of(broker) * broker.log_dirs;
  }
  for (data::ClassId id = 0; id < classes.end(); ++id) {
    const data::PartitionClasses::Key& key = classes.key(id);
    if (key.size == data::PartitionClasses::kEmpty) continue;
    const std::int64_t rate = spec.recovery->partition_rate(spec.recovery->write_rate(key.rate).total);
    for (const kraft::NodeId replica : key.replicas) {
      const auto cache = caches_.find(replica);
      if (cache != caches_.end()) cache->second.inbound_rate += rate * std::ssize(classes.members(id));
    }
  }
}

void PageCaches::stalled(const cluster::ClusterSpec& spec, kraft::NodeId node, std::uint64_t seed) {
  if (!cluster::is_broker(node) || (spec.topics.empty() && spec.workload.create_topics.empty())) return;
  if (spec.recovery->file_system != cluster::FileSystem::kExt4) return;
  std::optional<kraft::Duration>& phase = caches_[node].journal_phase;
  if (!phase)
    phase = kraft::Rng::stream(seed, node.value(), "disk.journal").between({}, cluster::kJournalCommitInterval);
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
  const bool fills = limit && disk_rate < cache.inbound_rate;
  const bool receives = world.process(broker) == world::ProcessState::kUp;
  std::int64_t growth = (receives ? cache.inbound_rate : 0) - disk_rate;
  if (!fills) growth = std::min<std::int64_t>(growth, 0);
  if (growth != cache.growth || !world.has_power(broker)) {
    cache.since = now;
    cache.dirty_bytes = dirty;
    cache.growth = growth;
  }

  const auto observe = [&](cluster::Fact fact) {
    observations.push_back({.at = now, .event = world.current_event(), .node = broker, .fact = std::move(fact)});
  };
  const std::int64_t room = capacity_ - dirty;
  const bool awaits_commit = limit == 0 && cache.journal_phase && world.has_power(broker);
  const bool stall_begins = awaits_commit && cache.commit_at == kraft::kNever;
  if (stall_begins) cache.commit_at = next_journal_commit(now, *cache.journal_phase);
  if (!awaits_commit) cache.commit_at = kraft::kNever;
  const bool overloaded = fills || awaits_commit;
  if (std::exchange(cache.overloaded, overloaded) != overloaded || (stall_begins && !world.appends_blocked(broker))) {
    const kraft::Time full_at = fills ? now + time_to_dirty(room, cache.inbound_rate - disk_rate) : kraft::kNever;
    observe(cluster::DiskOverloaded{
        .overloaded = overloaded,
        .page_cache = capacity_,
        .inbound_rate = cache.inbound_rate,
        .disk_rate = disk_rate,
        .blocks_after = overloaded ? std::min(full_at, cache.commit_at) - now : kraft::Duration{},
        .by_journal = cache.commit_at < full_at});
  }
  if (const bool blocked = (fills && room == 0) || now >= cache.commit_at; blocked != world.appends_blocked(broker)) {
    blocked ? world.block_appends({broker, data::DataPlane::kThread}) : world.resume_appends(broker);
    const auto led = std::ranges::count(plane.partitions(), std::optional(broker), &cluster::PartitionStatus::leader);
    observe(cluster::AppendsBlocked{.blocked = blocked, .led = led});
  }
  if (!overloaded) return kraft::kNever;
  kraft::Time next = now + (kPageCachePoll - now.time_since_epoch() % kPageCachePoll);
  if (room > 0 && growth > 0) next = std::min(next, cache.since + time_to_dirty(capacity_ - cache.dirty_bytes, growth));
  if (cache.commit_at > now) next = std::min(next, cache.commit_at);
  const kraft::Time stall_ends = world.disk(broker).stalled_until();
  return stall_ends > now ? std::min(next, stall_ends) : next;
}

}  // namespace kraftsim::scenario
