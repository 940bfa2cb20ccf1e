// The growth of the metadata log is measured on the disks themselves, and extrapolated by disk_forecast.hpp.
#include "sim/model/kraft/disk_capacity.hpp"

#include <algorithm>
#include <chrono>

#include "core/metadata/image_records.hpp"
#include "sim/model/kraft/config_keys.hpp"
#include "sim/model/kraft/detail/disk_forecast.hpp"
#include "sim/model/kraft/metadata_disk.hpp"

namespace kraftsim::kraft_host {
namespace {

constexpr kraft::Duration kShortestGrowthSample = std::chrono::seconds(5);

/// The size of a snapshot of the newest metadata that a running node has; 0 if none runs.
std::int64_t present_snapshot_bytes(const std::vector<Host>& hosts) {
  const kraft::metadata::Image* newest = nullptr;
  for (const Host& host : hosts) {
    const kraft::metadata::Image* image = host.image();
    if (image != nullptr && (newest == nullptr || image->end_offset > newest->end_offset)) newest = image;
  }
  if (newest == nullptr) return 0;
  return kraft::metadata::snapshot_of(newest, {.end_offset = newest->end_offset, .epoch = newest->epoch})->size_bytes;
}

}  // namespace

void DiskCapacity::open(Host& host) {
  const RetentionConfig config = retention_config(*host.spec);
  if (!host.space) host.space = kraft::Boxed<MetadataDisk>(std::in_place, host.spec->disk_size, config);
  const bool replaced = std::exchange(host.space_is_replaced, false);
  if (replaced && host.space->is_full()) world_->fail_disk(host.id, world::DiskError::kNone);
  host.space->open(world_->now(), config, host.disk.contents(), replaced);
}

/// A full disk is failed again at every write, because the end of a `fail_disk` fault clears the error.
void DiskCapacity::write(Host& host, const kraft::raft::Persist& persist) {
  const bool was_full = host.space->is_full();
  host.space->write(world_->now(), persist.writes);
  if (!host.space->is_full()) return;
  world_->fail_disk(host.id, world::DiskError::kFull);
  if (was_full) return;
  const MetadataFiles& files = host.space->files();
  nodes_->emit_and_trace(host.id, cluster::DiskFilled{.capacity = host.space->capacity(),
                                                      .log_bytes = files.log_bytes(),
                                                      .snapshot_bytes = files.snapshot_bytes(),
                                                      .snapshots = files.snapshots(),
                                                      .active_segment_bytes = files.active_segment_bytes(),
                                                      .segment_bytes = files.config().segment_bytes});
}

bool DiskCapacity::is_full(const Host& host) const {
  const auto is_filled = [](const Host& each) {
    return each.space && each.space->is_full() && !each.space_is_replaced;
  };
  const auto partner = cluster::partner_of(nodes_->spec(), host.id);
  return is_filled(host) || (partner && is_filled(nodes_->at(*partner)));
}

std::int64_t DiskCapacity::used_bytes(const Host& host) {
  return host.space_is_replaced ? 0 : host.space->used_bytes();
}

void DiskCapacity::measure_growth() {
  growth_since_ = world_->now();
  for (Host& host : nodes_->hosts()) {
    if (host.space) host.space->begin_measuring();
  }
}

std::vector<cluster::DiskUsage> DiskCapacity::usage() const {
  std::int64_t grown = 0;  // all nodes store the same log, so a node that was down does not lower the rate
  for (const Host& host : nodes_->hosts()) {
    if (host.space) grown = std::max(grown, host.space->grown_bytes());
  }
  const auto observed =
      std::chrono::floor<std::chrono::milliseconds>(world_->now() - growth_since_.value_or(world_->now()));
  const std::int64_t snapshot_bytes = grown > 0 ? present_snapshot_bytes(nodes_->hosts()) : 0;
  const bool has_forecast = snapshot_bytes > 0 && observed >= kShortestGrowthSample;
  std::vector<cluster::DiskUsage> disks;
  for (const Host& host : nodes_->hosts()) {
    if (!host.space) continue;
    cluster::DiskUsage& usage = disks.emplace_back(cluster::DiskUsage{.node = host.id,
                                                                      .capacity = host.space->capacity(),
                                                                      .peak_bytes = host.space->peak_bytes(),
                                                                      .filled = host.space->has_filled()});
    if (usage.filled || !has_forecast) continue;
    constexpr std::int64_t kMillisecondsPerHour = 3'600'000;
    usage.log_bytes_per_hour = std::max<std::int64_t>(1, grown * kMillisecondsPerHour / observed.count());
    usage.snapshot_bytes = snapshot_bytes;
    forecast_usage(host.space->files(), world_->now(), usage);
  }
  return disks;
}

}  // namespace kraftsim::kraft_host
