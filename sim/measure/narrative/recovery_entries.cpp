// An episode is reported at its start, with the limit that applied for most of its time.
#include "sim/measure/narrative/recovery_entries.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "sim/cluster/recovery_costs.hpp"

namespace kraftsim::measure {
namespace {

using cluster::about_bytes;
using cluster::RecoveryStage;

/// Shorter episodes are left out, unless they recover from an unclean shutdown or do not complete.
constexpr Duration kNotableRecovery = std::chrono::seconds(1);
/// The controller commits the changes of one departure in several batches.
constexpr Duration kOneDeparture = std::chrono::seconds(2);

std::string rate_text(std::int64_t bytes_per_second) { return about_bytes(bytes_per_second) + "/s"; }

std::string loading_limit_text(const cluster::LogLoading& loading) {
  std::string threads = fmt::format("{}: {}", cluster::kRecoveryThreadsKey, loading.threads);
  switch (loading.limit) {
    case cluster::LogLoading::Limit::kThreads: break;
    case cluster::LogLoading::Limit::kDiskBandwidth:
      return fmt::format("{}; limited by its disk bandwidth of {}", threads, rate_text(loading.disk_bandwidth));
    case cluster::LogLoading::Limit::kDiskConcurrency: return threads + "; limited by recovery.disk_concurrency";
  }
  return threads;
}

void add_loading(Narrative& narrative, const RecoveryLog::Loading& episode) {
  const cluster::LogLoading& loading = episode.last;
  const Duration length = episode.until(narrative.facts().end) - episode.from;
  const bool is_done = loading.stage == RecoveryStage::kDone;
  if (loading.logs == 0 || (is_done && !loading.unclean && length < kNotableRecovery)) return;
  const std::string logs = plural(loading.logs, "log", "logs");
  std::string text =
      loading.unclean ? fmt::format("recovers {} ({})", logs, about_bytes(loading.bytes)) : "loads " + logs;
  text += episode.is_open() ? " " + until_the_end(narrative.seen(), length) : " for " + about(length);
  text += fmt::format(" ({})", loading_limit_text(loading));
  if (episode.is_open()) text += "; it needs " + about(loading.expected);
  if (loading.stage == RecoveryStage::kAborted) {
    text += fmt::format("; it needs {} but its process ends first, so the next start recovers all logs",
                        about(loading.expected));
  }
  narrative.add({.at = episode.from,
                 .kind = Kind::kLogLoading,
                 .nodes = {episode.broker},
                 .text = narrative.name(episode.broker) + " " + text,
                 .duration = length,
                 .open = episode.is_open(),
                 .count = loading.logs});
}

/// ", limited by ...", and what stopped the copying if that took a notable time.
std::string limits_text(const Narrative& narrative, const RecoveryLog::CatchUp& episode) {
  auto limits = episode.bottlenecks;
  std::ranges::stable_sort(limits, std::greater(), [](const auto& each) { return each.second; });
  const auto blocks = [](const auto& each) { return each.first.blocks(); };
  std::string text;
  if (const auto limit = std::ranges::find_if_not(limits, blocks); limit != limits.end()) {
    text = ", limited by " + bottleneck_text(limit->first, narrative.seen().coordination);
  }
  if (const auto wait = std::ranges::find_if(limits, blocks);
      wait != limits.end() && wait->second >= kNotableRecovery) {
    text +=
        fmt::format("; for {}, {}", about(wait->second), bottleneck_text(wait->first, narrative.seen().coordination));
  }
  return text;
}

std::string outlook_text(const Narrative& narrative, const cluster::CatchUp& last) {
  const std::string limit = bottleneck_text(last.bottleneck, narrative.seen().coordination);
  if (last.bottleneck.blocks()) return "it makes no progress because " + limit;
  if (last.remaining) return fmt::format("it needs about {} more, limited by {}", about(*last.remaining), limit);
  if (last.copy_rate > last.produce_rate) return "some of them make no progress, and the rest is limited by " + limit;
  return fmt::format("it cannot catch up: producers write {} to them, but it copies only {}, limited by {}",
                     rate_text(last.produce_rate), rate_text(last.copy_rate), limit);
}

void add_catch_up(Narrative& narrative, const RecoveryLog::CatchUp& episode) {
  const cluster::CatchUp& last = episode.last;
  const Duration length = episode.until(narrative.facts().end) - episode.from;
  const std::string behind =
      about_bytes(last.backlog) + " behind in " + plural(last.partitions, "partition", "partitions");
  std::string text;
  if (episode.is_open()) {
    text = fmt::format("catches up {} and is then {}; {}", until_the_end(narrative.seen(), length), behind,
                       outlook_text(narrative, last));
  } else if (last.stage == RecoveryStage::kAborted) {
    text = fmt::format("catches up for {}{}; it is still {} when its process ends", about(length),
                       limits_text(narrative, episode), behind);
  } else if (length >= kNotableRecovery && last.copied > 0) {
    text =
        fmt::format("catches up {} in {}{}", about_bytes(last.copied), about(length), limits_text(narrative, episode));
  } else {
    return;
  }
  narrative.add({.at = episode.from,
                 .kind = Kind::kCatchUp,
                 .nodes = {episode.broker},
                 .text = narrative.name(episode.broker) + " " + text,
                 .duration = length,
                 .open = episode.is_open(),
                 .count = std::max(episode.first.partitions, last.partitions)});
}

using Departure = RecoveryLog::Event<cluster::LeftDuringRecovery>;

std::vector<Departure> merged_departures(std::vector<Departure> departures) {
  std::ranges::stable_sort(departures, {}, &Departure::at);
  std::vector<Departure> merged;
  std::map<NodeId, std::pair<std::size_t, Time>> latest;  // by broker: its place in `merged`, and its last change
  for (const Departure& next : departures) {
    const auto known = latest.find(next.broker);
    if (known == latest.end() || next.at - known->second.second > kOneDeparture) {
      latest[next.broker] = {merged.size(), next.at};
      merged.push_back(next);
      continue;
    }
    known->second.second = next.at;
    cluster::LeftDuringRecovery& sum = merged[known->second.first].what;
    sum.offline += next.what.offline;
    sum.under_min_isr += next.what.under_min_isr;
    sum.backlog = std::min(sum.backlog + next.what.backlog, cluster::kSaturated);
    sum.remaining = std::max(sum.remaining, next.what.remaining);
    sum.starting.insert(sum.starting.end(), next.what.starting.begin(), next.what.starting.end());
    sum.catching_up.insert(sum.catching_up.end(), next.what.catching_up.begin(), next.what.catching_up.end());
  }
  return merged;
}

void add_departure(Narrative& narrative, const Departure& departure) {
  const cluster::LeftDuringRecovery& what = departure.what;
  const auto still = [&](const std::vector<NodeId>& brokers, const char* doing) {
    return fmt::format("{} {} still {}", narrative.names(brokers), ascending(brokers).size() == 1 ? "is" : "are",
                       doing);
  };
  std::vector<std::string> others;
  if (!what.catching_up.empty() && what.backlog == 0) {
    others.push_back(still(what.catching_up, "waiting to rejoin the ISR"));
  } else if (!what.catching_up.empty()) {
    others.push_back(fmt::format("{} ({} behind{})", still(what.catching_up, "catching up"), about_bytes(what.backlog),
                                 what.remaining ? ", about " + about(*what.remaining) + " to go" : ""));
  }
  if (!what.starting.empty()) others.push_back(still(what.starting, "starting or loading logs"));
  const std::string broker = narrative.name(departure.broker);
  std::vector<std::string> effects;
  if (what.offline > 0) {
    effects.push_back(fmt::format("{} offline because {} was the last in-sync replica",
                                  plural(what.offline, "partition goes", "partitions go"), broker));
  }
  if (what.under_min_isr > 0) {
    effects.push_back(fmt::format("{} below min.insync.replicas because {} leaves the ISR",
                                  plural(what.under_min_isr, "partition falls", "partitions fall"), broker));
  }
  std::vector<NodeId> nodes = what.catching_up;
  nodes.insert(nodes.end(), what.starting.begin(), what.starting.end());
  Causes causes = narrative.causes().behind_nodes({departure.broker}, departure.at, departure.at);
  merge(causes, narrative.causes().behind_nodes(nodes, departure.at, departure.at));
  nodes.push_back(departure.broker);
  narrative.add({.at = departure.at,
                 .kind = Kind::kLeftDuringRecovery,
                 .nodes = std::move(nodes),
                 .text = fmt::format("{}, while {}", fmt::join(effects, ", and "), fmt::join(others, " and ")),
                 .count = what.offline + what.under_min_isr},
                causes);
}

}  // namespace

std::string bottleneck_text(const cluster::Bottleneck& bottleneck, cluster::Coordination coordination) {
  using Limit = cluster::Bottleneck::Kind;
  const std::string leader = bottleneck.leader ? cluster::name(*bottleneck.leader, coordination) : "";
  const std::string rate = rate_text(bottleneck.bandwidth);
  switch (bottleneck.kind) {
    case Limit::kFetchers:
      return fmt::format("{}: {} ({} per leader)", cluster::kReplicaFetchersKey, bottleneck.setting, rate);
    case Limit::kReceiveBuffer:
      return fmt::format("{}: {} and the round trip to {} ({})", cluster::kReceiveBufferKey, bottleneck.setting, leader,
                         rate);
    case Limit::kSendBuffer:
      return fmt::format("{}: {} on {}, and the round trip ({})", cluster::kSendBufferKey, bottleneck.setting, leader,
                         rate);
    case Limit::kPacketLoss: return fmt::format("packet loss on the link from {} ({})", leader, rate);
    case Limit::kLink: return fmt::format("the link from {} ({})", leader, rate);
    case Limit::kFollowerNetwork: return fmt::format("its network interface ({})", rate);
    case Limit::kLeaderNetwork: return fmt::format("the network interface of {} ({})", leader, rate);
    case Limit::kFollowerDisk: return fmt::format("its disk ({})", rate);
    case Limit::kLeaderDisk: return fmt::format("the disk of {} ({})", leader, rate);
    case Limit::kNoLeader:
      return leader.empty() ? "those partitions have no leader" : "their leader, " + leader + ", is unavailable";
    case Limit::kLeaderUnreachable: return "it cannot reach " + leader;
    case Limit::kFollowerPaused: return "it is paused";
    case Limit::kFollowerDiskStalled: return "its disk is stalled";
    case Limit::kFollowerUnregistered: break;
  }
  return "it is not registered with the controller";
}

void add_recovery_entries(Narrative& narrative) {
  const RecoveryLog& log = narrative.seen().recovery;
  for (const RecoveryLog::Loading& episode : log.loadings) add_loading(narrative, episode);
  for (const RecoveryLog::CatchUp& episode : log.catch_ups) add_catch_up(narrative, episode);
  for (const Departure& departure : merged_departures(log.departures)) add_departure(narrative, departure);
}

std::string catch_up_stall_text(const Narrative& narrative, Time from) {
  constexpr Duration kCoincides = std::chrono::seconds(1);
  std::vector<NodeId> brokers;
  for (const RecoveryLog::CatchUp& episode : narrative.seen().recovery.catch_ups) {
    if (episode.from > from + kCoincides || episode.until(narrative.facts().end) < from) continue;
    const auto became_eligible = [&](const auto& unfenced) {
      return unfenced.first == episode.broker && std::chrono::abs(unfenced.second - from) <= kCoincides;
    };
    if (std::ranges::any_of(narrative.seen().unfenced, became_eligible)) brokers.push_back(episode.broker);
  }
  if (brokers.empty()) return {};
  return fmt::format(
      "; the high watermark waits for the catch-up of {}, because a follower that was in sync within "
      "replica.lag.time.max.ms counts as joining the ISR",
      narrative.names(brokers));
}

}  // namespace kraftsim::measure
