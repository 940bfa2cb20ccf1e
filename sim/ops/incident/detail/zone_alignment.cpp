// Two lines that belong together, and are a multiple of 15 minutes apart, link the zones of their nodes. The links
// are applied from the strongest to the weakest, so a coincidence cannot override better evidence.
#include "sim/ops/incident/detail/zone_alignment.hpp"

#include <fmt/format.h>

#include "sim/ops/incident/detail/reactions.hpp"
#include "sim/ops/incident/log_query.hpp"

namespace kraftsim::incident {
namespace {

using enum EventType;

constexpr Millis kLargestZoneDifference = 26 * kHour;
constexpr Millis kPrompt = 20 * kSecond;  // including the skew of the clocks

/// The times of `to` are `difference` later than those of `from`.
struct ZoneLink {
  enum class Strength : std::uint8_t { kSameZone, kInversion, kReaction, kCoincidence, kOverlap };
  Strength strength;
  Node from;
  Node to;
  Millis difference;
};

std::optional<Millis> zone_difference(Millis difference) {
  const Millis nearest = nearest_zone_offset(difference);
  if (std::abs(difference - nearest) > kPrompt || std::abs(nearest) > kLargestZoneDifference) return std::nullopt;
  return nearest;
}

class ZoneLinker {
 public:
  explicit ZoneLinker(const Logs& logs) : logs_(logs) {}

  std::vector<ZoneLink> find() && {
    add_reactions();
    add_returns();
    add_overlaps();
    std::ranges::stable_sort(links_, {}, &ZoneLink::strength);
    return std::move(links_);
  }

 private:
  /// Negative if the logs are that far apart.
  [[nodiscard]] Millis overlap(Node from, Node to, Millis difference) const {
    const std::deque<Activity>& a = logs_.nodes.at(from).activity;
    const std::deque<Activity>& b = logs_.nodes.at(to).activity;
    return std::min(a.back().to, b.back().to - difference) - std::max(a.front().from, b.front().from - difference);
  }

  /// A reaction can be late by any time, so a later zone must also make the logs overlap more.
  void add(ZoneLink::Strength strength, Node from, Node to, Millis difference) {
    if (!has_log(logs_, from) || !has_log(logs_, to)) return;
    if (difference == 0) strength = ZoneLink::Strength::kSameZone;
    if (strength <= ZoneLink::Strength::kInversion || overlap(from, to, difference) > overlap(from, to, 0))
      links_.push_back({strength, from, to, difference});
  }

  void add_reactions() {
    std::map<std::pair<Node, Node>, Millis> quickest;
    for_each_reaction(logs_, [&](const Event& cause, const Event& effect) {
      Millis& delay = quickest.try_emplace({cause.node, effect.node}, kNever).first->second;
      delay = std::min(delay, effect.at - cause.at);
    });
    for (const auto& [nodes, delay] : quickest) {
      const auto strength = delay < 0 ? ZoneLink::Strength::kInversion : ZoneLink::Strength::kReaction;
      if (const std::optional<Millis> difference = zone_difference(delay))
        add(strength, nodes.first, nodes.second, *difference);
    }
  }

  /// A controller reports the return or the shutdown of a broker just after the broker's own lines about it.
  void add_returns() {
    constexpr std::size_t kMostCompared = 50;
    std::map<Node, std::vector<Millis>> own;
    std::map<std::pair<Node, Node>, std::vector<Millis>> reported;
    for (const Event& event : logs_.events) {
      if (is(event, kRegistered, kSessionEstablished, kSessionLost, kShuttingDown, kRequestTimeout))
        own[event.node].push_back(event.at);
      if (is(event, kUnfencing, kBrokerAdded, kShutdownRequested) && event.peer() != event.node)
        reported[{event.node, event.peer()}].push_back(event.at);
    }
    for (const auto& [nodes, times] : reported) {
      const std::vector<Millis>& lines = own[nodes.second];
      std::map<Millis, std::size_t> votes;
      for (const Millis at : times | std::views::take(kMostCompared)) {
        for (Millis difference = -kLargestZoneDifference; difference <= kLargestZoneDifference;
             difference += kZoneStep) {
          const auto next = std::ranges::lower_bound(lines, at + difference - kPrompt / 2);
          if (next != lines.end() && *next <= at + difference + kPrompt / 2) ++votes[difference];
        }
      }
      const auto best = std::ranges::max_element(votes, {}, [](const auto& each) { return each.second; });
      if (best == votes.end()) continue;
      const bool is_clear = 2 * best->second > std::min(times.size(), kMostCompared);
      if (votes.contains(0) || is_clear)
        add(ZoneLink::Strength::kCoincidence, nodes.first, nodes.second, votes.contains(0) ? 0 : best->first);
    }
  }

  /// Logs of one incident that were collected together cover the same few minutes.
  void add_overlaps() {
    constexpr Millis kCommonZoneStep = 30 * kMinute;
    constexpr std::size_t kMostCompared = 16;
    std::set<Node> connected;  // the times of any other node cannot contradict those of its peers
    for (const Event& event : logs_.events) {
      if (event.peer_id != kUnknownId || is(event, kSessionTimeout, kSessionExpiring, kLeaderLost, kLooking))
        connected.insert(event.node);
    }
    std::vector<Node> earlier;
    for (const auto& [node, log] : logs_.nodes) {
      if (log.activity.empty() || !log.server_log_from || !connected.contains(node)) continue;
      for (const Node other : earlier) {
        std::vector<Millis> fitting;
        for (Millis difference = -kLargestZoneDifference; difference <= kLargestZoneDifference;
             difference += kCommonZoneStep) {
          if (overlap(other, node, difference) >= -kPrompt) fitting.push_back(difference);
        }
        if (fitting.size() == 1) links_.push_back({ZoneLink::Strength::kOverlap, other, node, fitting.front()});
      }
      if (earlier.size() < kMostCompared) earlier.push_back(node);
    }
    // An overlap as the logs are is the better explanation.
    std::ranges::stable_partition(links_, [](const ZoneLink& link) { return link.difference == 0; });
  }

  const Logs& logs_;
  std::vector<ZoneLink> links_;
};

/// Nodes whose zones are known relative to each other, with the amount by which each one's times are late.
using ZoneGroup = std::map<Node, Millis>;

std::vector<ZoneGroup> join_zones(const std::vector<ZoneLink>& links) {
  std::vector<ZoneGroup> groups;
  std::map<Node, std::size_t> group_of;
  for (const ZoneLink& link : links) {
    for (const Node node : {link.from, link.to}) {
      if (group_of.try_emplace(node, groups.size()).second) groups.push_back({{node, 0}});
    }
    const std::size_t kept = group_of[link.from];
    if (kept == group_of[link.to]) continue;
    const ZoneGroup joined = std::exchange(groups[group_of[link.to]], {});
    const Millis change = groups[kept].at(link.from) + link.difference - joined.at(link.to);
    for (const auto& [node, lateness] : joined) {
      groups[kept][node] = lateness + change;
      group_of[node] = kept;
    }
  }
  return groups;
}

}  // namespace

std::vector<ClockOffset> align_time_zones(Logs& logs) {
  std::map<Node, Millis> shifts;
  std::vector<ClockOffset> offsets;
  for (const ZoneGroup& group : join_zones(ZoneLinker(logs).find())) {
    std::map<Millis, int> sizes;
    for (const auto& [node, lateness] : group) ++sizes[lateness];
    const auto usual = std::ranges::max_element(group, {}, [&](const auto& each) { return sizes[each.second]; });
    for (const auto& [node, lateness] : group) {
      const Millis shift = usual->second - lateness;
      if (shift == 0) continue;
      shifts[node] = shift;
      offsets.push_back({node, shift});
      logs.notes.push_back(fmt::format(
          "Time zones: the times of {} are {}:{:02} h {} those of {}, so it appears to log in another zone. They are "
          "shifted by that much.",
          node_name(logs, node), std::abs(shift) / kHour, std::abs(shift) / kMinute % 60,
          shift > 0 ? "behind" : "ahead of", node_name(logs, usual->first)));
    }
  }
  if (!shifts.empty()) shift_times(logs, shifts);
  return offsets;
}

}  // namespace kraftsim::incident
