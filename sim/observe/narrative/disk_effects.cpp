// The row about metadata disks describes the one that is closest to filling.
#include "sim/observe/narrative/detail/impact_effects.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>

#include "sim/observe/measure/metadata_disk.hpp"
#include "sim/observe/narrative/narrative.hpp"

namespace kraftsim::measure {
namespace {

using cluster::about_bytes;
using cluster::DiskUsage;

/// A forecast is not exact, so it is given in one unit.
std::string forecast_time_text(Duration time) {
  using std::chrono::hours;
  using std::chrono::round;
  if (time < std::chrono::minutes(2)) return about(round<std::chrono::seconds>(time));
  if (time < hours(3)) return fmt::format("{} min", round<std::chrono::minutes>(time).count());
  if (time < hours(72)) return fmt::format("{} h", round<hours>(time).count());
  return grouped(round<std::chrono::days>(time).count()) + " days";
}

std::string disk_forecast_text(const DiskUsage& disk) {
  if (disk.log_bytes_per_hour == 0) return "no forecast, because the run observed too little growth";
  const std::string basis = fmt::format("at the observed {}/h of log, with snapshots that stay at {},",
                                        about_bytes(disk.log_bytes_per_hour), about_bytes(disk.snapshot_bytes));
  if (disk.bounded_at) return fmt::format("{} retention keeps it below about {}", basis, about_bytes(*disk.bounded_at));
  if (!disk.full_after) return basis + " it is unknown whether retention bounds it";
  const std::string cause =
      disk.held_by_segment
          ? fmt::format("retention never deletes the active segment (metadata.log.segment.bytes: {})",
                        about_bytes(disk.segment_bytes))
          : "retention keeps more than fits (metadata.max.retention.bytes, metadata.log.segment.bytes)";
  return fmt::format("{} it is full in about {}, because {}", basis, forecast_time_text(*disk.full_after), cause);
}

}  // namespace

std::vector<std::string> full_disk_effects(const Measures& measures) {
  std::vector<NodeId> nodes = tally(measures.events, Kind::kDiskFull).nodes;
  for (const DiskUsage& disk : measures.disks) {
    if (disk.filled) nodes.push_back(disk.node);
  }
  nodes = ascending(std::move(nodes));
  if (nodes.empty()) return {};
  return {fmt::format("the metadata {} of {} filled up (disk.size)", nodes.size() == 1 ? "disk" : "disks",
                      cluster::names(nodes, measures.naming()))};
}

std::optional<ImpactRow> metadata_disk_row(const Measures& measures) {
  if (measures.disks.empty()) return std::nullopt;
  if (const std::vector<std::string> full = full_disk_effects(measures); !full.empty()) {
    return ImpactRow{.area = ImpactArea::kMetadataDisk, .status = ImpactStatus::kAffected, .text = full.front()};
  }
  const DiskUsage& disk = most_urgent_disk(measures.disks);
  return ImpactRow{
      .area = ImpactArea::kMetadataDisk,
      .status = ImpactStatus::kOk,
      .text = fmt::format("{} used at most {} of {}; {}", cluster::name(disk.node, measures.naming()),
                          about_bytes(disk.peak_bytes), about_bytes(disk.capacity), disk_forecast_text(disk))};
}

}  // namespace kraftsim::measure
