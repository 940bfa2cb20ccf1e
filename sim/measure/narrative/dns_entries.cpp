// Episodes of the same problem that overlap become one entry, so a cold start does not list every pair of nodes.
#include "sim/measure/narrative/dns_entries.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <ranges>

#include "sim/measure/narrative/reason_text.hpp"

namespace kraftsim::measure {
namespace {

/// Longer than any reconnect backoff, so that successive attempts count as one episode.
constexpr Duration kAttemptGap = std::chrono::seconds(2);

struct NameEpisode {
  world::NameProblem problem{};
  Time from{};
  Time until{};
  Duration longest{};  // for one pair of nodes
  std::vector<NodeId> clients{};
  std::vector<NodeId> servers{};
};

std::vector<NameEpisode> name_episodes(const Chronicle& seen, Time end) {
  std::vector<NameEpisode> episodes;
  for (const world::NameFailure& failure : seen.name_failures) {
    const Duration length = std::min(failure.until, end) - failure.at;
    if (length < kNoticed) continue;
    auto episode = std::ranges::find_if(episodes, [&](const NameEpisode& each) {
      const bool same_names = failure.problem == world::NameProblem::kUnresolved ||
                              failure.at - each.from < kAttemptGap ||
                              std::ranges::count(each.servers, failure.server) > 0;
      return each.problem == failure.problem && failure.at <= each.until && same_names;
    });
    if (episode == episodes.end()) episode = episodes.insert(episode, {.problem = failure.problem, .from = failure.at});
    episode->until = std::max(episode->until, failure.until);
    episode->longest = std::max(episode->longest, length);
    episode->clients.push_back(failure.client);
    episode->servers.push_back(failure.server);
  }
  return episodes;
}

cluster::Reason name_reason(const world::DnsProfile& dns, world::NameProblem problem) {
  if (problem == world::NameProblem::kUnresolved) {
    return {.key = "networkaddress.cache.negative.ttl", .timeout = dns.negative_ttl};
  }
  return {.key = "networkaddress.cache.ttl", .timeout = dns.ttl};
}

std::string episode_text(const Narrative& narrative, const NameEpisode& episode, bool open) {
  const world::DnsProfile& dns = narrative.seen().dns;
  const std::string duration =
      open ? until_the_end(narrative.seen(), episode.longest) : "for up to " + about(episode.longest);
  const std::string clients = narrative.names(episode.clients);
  const std::string servers = narrative.names(episode.servers);
  if (episode.problem == world::NameProblem::kUnresolved) {
    return fmt::format("{} cannot resolve {} {}; a failed lookup is cached", clients, servers, duration);
  }
  return fmt::format("{} cannot connect to {} {}: the address changed with the restart, and the old one is cached{}",
                     clients, servers, duration,
                     dns.propagation > Duration{} ? " after DNS returned it for " + about(dns.propagation) : "");
}

}  // namespace

void note_name_failure(Chronicle& chronicle, const world::NameFailure& failure) {
  for (world::NameFailure& earlier : std::views::reverse(chronicle.name_failures)) {
    if (earlier.client != failure.client || earlier.server != failure.server) continue;
    if (earlier.problem != failure.problem || failure.at > earlier.until + kAttemptGap) break;
    earlier.until = std::max(earlier.until, failure.until);
    return;
  }
  chronicle.name_failures.push_back(failure);
}

void add_name_failures(Narrative& narrative) {
  const Time end = narrative.facts().end;
  for (NameEpisode& episode : name_episodes(narrative.seen(), end)) {
    const Causes origin = narrative.episodes().latest(Kind::kNameFailure, episode.servers.front(), episode.from);
    episode.clients = ascending(std::move(episode.clients));
    episode.servers = ascending(std::move(episode.servers));
    const bool open = episode.until > end;
    const std::vector reasons{name_reason(narrative.seen().dns, episode.problem)};
    narrative.add({.at = episode.from,
                   .kind = Kind::kNameFailure,
                   .nodes = episode.servers,
                   .text = episode_text(narrative, episode, open) + setting_of(reasons),
                   .duration = std::min(episode.until, end) - episode.from,
                   .reasons = reasons,
                   .open = open},
                  origin);
  }
}

std::vector<cluster::Reason> name_failure_reasons(const Chronicle& seen, const std::vector<NodeId>& servers, Time from,
                                                  Time to) {
  std::vector<cluster::Reason> reasons;
  for (const world::NameFailure& failure : seen.name_failures) {
    const Duration overlap = std::min(failure.until, to) - std::max(failure.at, from);
    const bool among_servers =
        std::ranges::count(servers, failure.server) > 0 && std::ranges::count(servers, failure.client) > 0;
    if (!among_servers || overlap < kAttemptGap) continue;
    cluster::Reason reason = name_reason(seen.dns, failure.problem);
    if (std::ranges::count(reasons, reason) == 0) reasons.push_back(std::move(reason));
  }
  return reasons;
}

std::string client_name_failure_text(const Narrative& narrative, Time from, Time to) {
  // An outage that DNS causes ends with the failure, give or take a reconnect.
  const auto distance = [&](const world::NameFailure& failure) {
    return std::chrono::abs(std::min(failure.until, narrative.facts().end) - to);
  };
  const world::NameFailure* nearest = nullptr;
  for (const world::NameFailure& failure : narrative.seen().name_failures) {
    const Duration overlap = std::min(failure.until, to) - std::max(failure.at, from);
    if (cluster::is_coordinator(failure.client) || !cluster::is_broker(failure.server)) continue;
    if (2 * overlap < to - from || distance(failure) > kAttemptGap) continue;
    if (nearest == nullptr || distance(failure) < distance(*nearest)) nearest = &failure;
  }
  if (nearest == nullptr) return {};
  const bool is_old = nearest->problem == world::NameProblem::kOldAddress;
  return fmt::format("; the DNS cache of {} holds {} of {}{}", narrative.name(nearest->client),
                     is_old ? "the old address" : "a failed lookup", narrative.name(nearest->server),
                     setting_of({name_reason(narrative.seen().dns, nearest->problem)}));
}

}  // namespace kraftsim::measure
