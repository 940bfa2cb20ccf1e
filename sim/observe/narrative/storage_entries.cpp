// Each entry names the setting that decides when its limit is reached.
#include "sim/observe/narrative/detail/entries.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace kraftsim::measure {
namespace {

using cluster::about_bytes;

std::string overload_settings_text(const cluster::DiskOverloaded& what) {
  if (what.by_journal) return "recovery.file_system: ext4";
  return fmt::format("recovery.page_cache: {}, receiving {}/s{}", about_bytes(what.page_cache),
                     about_bytes(what.inbound_rate),
                     what.disk_rate > 0 ? ", writing " + about_bytes(what.disk_rate) + "/s" : "");
}

std::string why_still_leader(const Narrative& narrative, std::int64_t led) {
  if (led == 0) return {};
  const cluster::Coordination mode = narrative.seen().coordination;
  const char* const liveness = mode == cluster::Coordination::kKraft       ? "its heartbeats need"
                               : mode == cluster::Coordination::kZookeeper ? "its ZooKeeper session needs"
                                                                           : "its heartbeats and session need";
  return fmt::format("; it remains the leader of {} because {} no disk", plural(led, "partition", "partitions"),
                     liveness);
}

void add_absorbed_overload(Narrative& narrative, const Episode& overload) {
  const auto& [since, disk, blocks] = overload.as<Overload>();
  if (blocks || overload.length(narrative.facts().end) < std::chrono::seconds(1)) return;
  narrative.show_interval(
      overload, fmt::format("the page cache of {} absorbs its appends {}; they would block within {} ({})",
                            narrative.name(overload.node), narrative.lasting(overload), about(disk.blocks_after),
                            overload_settings_text(disk)));
}

void add_blocked_appends(Narrative& narrative, const Episode& blocked) {
  const auto& [since, disk, blocks] = blocked.as<Overload>();
  std::string text =
      fmt::format("appends on {} block {}: {} after {} ({})", narrative.name(blocked.node), narrative.lasting(blocked),
                  disk.by_journal ? "the journal's commit waits for the disk" : "its page cache is full",
                  about(blocked.at - since), overload_settings_text(disk));
  text += why_still_leader(narrative, blocked.count);
  if (disk.disk_rate > 0) {
    text += fmt::format("; this is the worst case, as Kafka would still accept {} % of the writes",
                        disk.disk_rate * 100 / disk.inbound_rate);
  }
  narrative.show_interval(blocked, text);
}

std::string why_not_cleaned(const cluster::DiskFilled& what) {
  if (2 * what.active_segment_bytes > what.capacity) {
    return fmt::format("retention never deletes the active log segment (metadata.log.segment.bytes: {})",
                       about_bytes(what.segment_bytes));
  }
  if (what.snapshots < 2) {
    return "retention deletes nothing before there are two snapshots (metadata.log.max.record.bytes.between.snapshots)";
  }
  return "retention has not freed enough space in time (metadata.max.retention.bytes)";
}

}  // namespace

void add_storage_entries(Narrative& narrative) {
  const Episodes& episodes = narrative.episodes();
  for (const Episode& overload : episodes.of(Kind::kWritesCached)) add_absorbed_overload(narrative, overload);
  for (const Episode& blocked : episodes.of(Kind::kAppendsBlocked)) add_blocked_appends(narrative, blocked);
  // All nodes store the same log, so disks of one size fill together.
  const auto is_alike = [](const EpisodeGroup& disks, const Episode& next) {
    return disks.began_with(next) &&
           disks.first().as<cluster::DiskFilled>().capacity == next.as<cluster::DiskFilled>().capacity;
  };
  for (const EpisodeGroup& disks : group_episodes(episodes.of(Kind::kDiskFull), is_alike)) {
    const auto& what = disks.first().as<cluster::DiskFilled>();
    const bool one = disks.nodes.size() == 1;
    const std::string snapshots = what.snapshots == 0 ? ""
                                                      : fmt::format(" and {} in {}", about_bytes(what.snapshot_bytes),
                                                                    plural(what.snapshots, "snapshot", "snapshots"));
    narrative.show(
        disks, fmt::format("the metadata {} of {} {} full (disk.size: {}) with {} of log{}; {}", one ? "disk" : "disks",
                           narrative.names(disks.nodes), one ? "is" : "are", about_bytes(what.capacity),
                           about_bytes(what.log_bytes), snapshots, why_not_cleaned(what)));
  }
}

}  // namespace kraftsim::measure
