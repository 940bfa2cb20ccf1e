// An episode is reported at its start, with the limit that applied for most of its time.
#include "sim/observe/narrative/detail/entries.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "sim/model/spec/keys/keys.hpp"
#include "sim/model/spec/recovery_costs.hpp"
#include "sim/observe/measure/bottleneck_text.hpp"

namespace kraftsim::measure {
namespace {

using cluster::about_bytes;
using cluster::RecoveryStage;

/// Shorter episodes are left out, unless they recover from an unclean shutdown or do not complete.
constexpr Duration kNotableRecovery = std::chrono::seconds(1);

std::string rate_text(std::int64_t bytes_per_second) { return about_bytes(bytes_per_second) + "/s"; }

std::string loading_limit_text(const cluster::LogLoading& loading) {
  std::string threads = fmt::format("{}: {}", keys::kNumRecoveryThreadsPerDataDir.name, loading.threads);
  switch (loading.limit) {
    case cluster::LogLoading::Limit::kThreads: break;
    case cluster::LogLoading::Limit::kDiskBandwidth:
      return fmt::format("{}; limited by its disk bandwidth of {}", threads, rate_text(loading.disk_bandwidth));
    case cluster::LogLoading::Limit::kDiskConcurrency: return threads + "; limited by recovery.disk_concurrency";
  }
  return threads;
}

void add_loading(Narrative& narrative, const Episode& episode) {
  const cluster::LogLoading& loading = episode.as<Progress<cluster::LogLoading>>().last;
  const Duration length = episode.length(narrative.facts().end);
  const bool is_done = loading.stage == RecoveryStage::kDone;
  if (loading.logs == 0 || (is_done && !loading.unclean && length < kNotableRecovery)) return;
  const std::string logs = plural(loading.logs, "log", "logs");
  std::string text =
      loading.unclean ? fmt::format("recovers {} ({})", logs, about_bytes(loading.bytes)) : "loads " + logs;
  text += fmt::format(" {} ({})", narrative.lasting(episode), loading_limit_text(loading));
  if (episode.is_open()) text += "; it needs " + about(loading.expected);
  if (loading.stage == RecoveryStage::kAborted) {
    text += fmt::format("; it needs {} but its process ends first, so the next start recovers all logs",
                        about(loading.expected));
  }
  narrative.show_interval(episode, narrative.name(episode.node) + " " + text).count = loading.logs;
}

/// ", limited by ...", and what stopped the copying if that took a notable time.
std::string limits_text(const Narrative& narrative, const Episode& episode) {
  auto limits = episode.as<Progress<cluster::CatchUp>>().bottlenecks;
  std::ranges::stable_sort(limits, std::greater(), [](const auto& each) { return each.second; });
  const auto blocks = [](const auto& each) { return each.first.blocks(); };
  std::string text;
  if (const auto limit = std::ranges::find_if_not(limits, blocks); limit != limits.end()) {
    text = ", limited by " + bottleneck_text(limit->first, narrative.seen().naming());
  }
  if (const auto wait = std::ranges::find_if(limits, blocks);
      wait != limits.end() && wait->second >= kNotableRecovery) {
    text += fmt::format("; for {}, {}", about(wait->second), bottleneck_text(wait->first, narrative.seen().naming()));
  }
  return text;
}

std::string outlook_text(const Narrative& narrative, const cluster::CatchUp& last) {
  const std::string limit = bottleneck_text(last.bottleneck, narrative.seen().naming());
  if (last.bottleneck.blocks()) return "it makes no progress because " + limit;
  if (last.remaining) return fmt::format("it needs about {} more, limited by {}", about(*last.remaining), limit);
  if (last.copy_rate > last.produce_rate) return "some of them make no progress, and the rest is limited by " + limit;
  return fmt::format("it cannot catch up: producers write {} to them, but it copies only {}, limited by {}",
                     rate_text(last.produce_rate), rate_text(last.copy_rate), limit);
}

void add_catch_up(Narrative& narrative, const Episode& episode) {
  const auto& [updated, first, last, bottlenecks] = episode.as<Progress<cluster::CatchUp>>();
  const Duration length = episode.length(narrative.facts().end);
  const bool never_fetched =
      last.copied == 0 && last.bottleneck.kind == cluster::Bottleneck::Kind::kFollowerUnregistered;
  if (last.stage == RecoveryStage::kAborted && never_fetched) return;  // the start failed, which has its own entry
  const std::string behind =
      about_bytes(last.backlog) + " behind in " + plural(last.partitions, "partition", "partitions");
  std::string text;
  if (episode.is_open()) {
    text = fmt::format("catches up {} and is then {}; {}", narrative.lasting(length, /*open=*/true), behind,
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
  if (last.delay >= kNoticed) text += "; the copy delays writes to other partitions by up to " + about(last.delay);
  narrative.show_interval(episode, narrative.name(episode.node) + " " + text).count =
      std::max(first.partitions, last.partitions);
}

cluster::LeftDuringRecovery sum_of(const EpisodeGroup& departures) {
  cluster::LeftDuringRecovery sum;
  for (const Episode& departure : departures.members) {
    const auto& next = departure.as<cluster::LeftDuringRecovery>();
    sum.offline += next.offline;
    sum.under_min_isr += next.under_min_isr;
    sum.backlog = std::min(sum.backlog + next.backlog, cluster::kSaturated);
    sum.remaining = std::max(sum.remaining, next.remaining);
    sum.starting.insert(sum.starting.end(), next.starting.begin(), next.starting.end());
    sum.catching_up.insert(sum.catching_up.end(), next.catching_up.begin(), next.catching_up.end());
  }
  return sum;
}

void add_departure(Narrative& narrative, const Episode& departure, const cluster::LeftDuringRecovery& what) {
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
  const std::string broker = narrative.name(departure.node);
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
  Causes causes = narrative.causes().behind_nodes({departure.node}, departure.at, departure.at);
  merge(causes, narrative.causes().behind_nodes(nodes, departure.at, departure.at));
  nodes.push_back(departure.node);
  narrative.add({.at = departure.at,
                 .kind = Kind::kLeftDuringRecovery,
                 .nodes = std::move(nodes),
                 .text = fmt::format("{}, while {}", fmt::join(effects, ", and "), fmt::join(others, " and ")),
                 .count = what.offline + what.under_min_isr},
                causes);
}

}  // namespace

void add_recovery_entries(Narrative& narrative) {
  const Episodes& episodes = narrative.episodes();
  for (const Episode& episode : episodes.of(Kind::kLogLoading)) add_loading(narrative, episode);
  for (const Episode& episode : episodes.of(Kind::kCatchUp)) add_catch_up(narrative, episode);
  const EpisodeList departures = episodes.of(Kind::kLeftDuringRecovery);
  for (const EpisodeGroup& group : group_episodes(departures, &EpisodeGroup::is_continued_on_its_nodes)) {
    add_departure(narrative, group.first(), sum_of(group));
  }
}

}  // namespace kraftsim::measure
