// Each entry names the setting that decides when its limit is reached.
#include "sim/measure/narrative/storage_entries.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace kraftsim::measure {
namespace {

using cluster::about_bytes;

constexpr Duration kFillTogether = std::chrono::seconds(2);

std::string overload_rates_text(const cluster::DiskOverloaded& what) {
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

void add_absorbed_overload(Narrative& narrative, const DiskOverload& overload) {
  const Duration length = overload.to.value_or(narrative.facts().end) - overload.from;
  if (length < std::chrono::seconds(1)) return;
  narrative.add({.at = overload.from,
                 .kind = Kind::kWritesCached,
                 .nodes = {overload.broker},
                 .text = fmt::format("the page cache of {} absorbs its appends {}; they would block within {} ({})",
                                     narrative.name(overload.broker),
                                     overload.to ? "for " + about(length) : until_the_end(narrative.seen(), length),
                                     about(overload.what.full_after), overload_rates_text(overload.what)),
                 .duration = length,
                 .open = !overload.to});
}

void add_blocked_appends(Narrative& narrative, const BlockedAppends& blocked) {
  const DiskOverload& overload = narrative.seen().overloads[blocked.overload];
  const Duration length = blocked.to.value_or(narrative.facts().end) - blocked.from;
  std::string text =
      fmt::format("appends on {} block {}: its page cache is full after {} ({})", narrative.name(overload.broker),
                  blocked.to ? "for " + about(length) : until_the_end(narrative.seen(), length),
                  about(blocked.from - overload.from), overload_rates_text(overload.what));
  text += why_still_leader(narrative, blocked.led);
  if (overload.what.disk_rate > 0) {
    text += fmt::format("; this is the worst case, as Kafka would still accept {} % of the writes",
                        overload.what.disk_rate * 100 / overload.what.inbound_rate);
  }
  narrative.add({.at = blocked.from,
                 .kind = Kind::kAppendsBlocked,
                 .nodes = {overload.broker},
                 .text = std::move(text),
                 .duration = length,
                 .open = !blocked.to});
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

void add_overloaded_disks(Narrative& narrative) {
  const Chronicle& seen = narrative.seen();
  for (std::size_t i = 0; i < seen.overloads.size(); ++i) {
    if (std::ranges::count(seen.blocked_appends, i, &BlockedAppends::overload) > 0) continue;
    add_absorbed_overload(narrative, seen.overloads[i]);
  }
  for (const BlockedAppends& blocked : seen.blocked_appends) add_blocked_appends(narrative, blocked);
}

/// All nodes store the same log, so disks of one size fill together and are reported as one.
void add_full_disks(Narrative& narrative) {
  const std::vector<FullDisk>& disks = narrative.seen().full_disks;
  for (auto next = disks.begin(); next != disks.end();) {
    const FullDisk& first = *next;
    const cluster::DiskFilled& what = first.what;
    std::vector<NodeId> nodes;
    for (; next != disks.end() && next->what.capacity == what.capacity && next->at - first.at < kFillTogether; ++next) {
      nodes.push_back(next->node);
    }
    const bool one = nodes.size() == 1;
    const std::string snapshots = what.snapshots == 0 ? ""
                                                      : fmt::format(" and {} in {}", about_bytes(what.snapshot_bytes),
                                                                    plural(what.snapshots, "snapshot", "snapshots"));
    narrative.add({.at = first.at,
                   .kind = Kind::kDiskFull,
                   .nodes = nodes,
                   .text = fmt::format("the metadata {} of {} {} full (disk.size: {}) with {} of log{}; {}",
                                       one ? "disk" : "disks", narrative.names(nodes), one ? "is" : "are",
                                       about_bytes(what.capacity), about_bytes(what.log_bytes), snapshots,
                                       why_not_cleaned(what))},
                  first.at + kFillTogether);
  }
}

}  // namespace kraftsim::measure
