// Causes are noted by the order in which entries were added, and renumbered when the entries are sorted by time.
#include "sim/observe/narrative/narrative.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <numeric>
#include <utility>

namespace kraftsim::measure {

std::string topics_text(std::int64_t topics, std::int64_t partitions) {
  return plural(topics, "topic", "topics") + " with " + plural(partitions, "partition", "partitions");
}

std::string_view out_of_service(cluster::Coordination coordination) {
  return coordination == cluster::Coordination::kKraft ? "fenced" : "deregistered";
}

std::vector<NodeId> ascending(std::vector<NodeId> nodes) {
  std::ranges::sort(nodes);
  nodes.erase(std::unique(nodes.begin(), nodes.end()), nodes.end());
  return nodes;
}

bool share_a_node(const std::vector<NodeId>& a, const std::vector<NodeId>& b) {
  return std::ranges::any_of(a, [&](NodeId node) { return std::ranges::count(b, node) > 0; });
}

std::string until_the_end(bool cut_short, Duration so_far) {
  return fmt::format("until {} (at least {})", cut_short ? "the early end of the run" : "the end", about(so_far));
}

Entry& Narrative::add(Entry entry, Causes origin) {
  entry.faults = episodes().faults(origin);
  origins_.push_back(std::move(origin));
  entry.nodes = ascending(std::move(entry.nodes));
  made_[static_cast<std::size_t>(entry.kind)].push_back(entries_.size());
  return entries_.emplace_back(std::move(entry));
}

void EpisodeGroup::add(const Episode& episode) {
  members.emplace_back(episode);
  last = std::max(last, episode.to.value_or(episode.at));
  if (episode.node != kWholeCluster && !has(episode.node)) {
    nodes.insert(std::ranges::lower_bound(nodes, episode.node), episode.node);
  }
  add_distinct(reasons, episode.reasons);
  count += episode.count;
  total = std::max(total, episode.total);
}

std::vector<EpisodeGroup> group_episodes(EpisodeList episodes,
                                         const std::function<bool(const EpisodeGroup&, const Episode&)>& accepts) {
  std::ranges::stable_sort(episodes, {}, &Episode::at);
  std::vector<EpisodeGroup> groups;
  for (const Episode& next : episodes) {
    const auto group = std::find_if(groups.rbegin(), groups.rend(), [&](auto& each) { return accepts(each, next); });
    (group == groups.rend() ? groups.emplace_back() : *group).add(next);
  }
  return groups;
}

Entry& Narrative::show(const EpisodeGroup& group, std::string text) {
  Causes shown;
  for (const Episode& episode : group.members) shown.push_back(episode.id);
  Entry& entry = add({std::max(group.first().at, began()), group.first().kind, group.nodes, std::move(text)}, shown);
  entry.reasons = group.reasons;
  if (group.total > 0) std::tie(entry.count, entry.total) = std::pair(std::min(group.count, group.total), group.total);
  return entry;
}

Entry& Narrative::show(const Episode& episode, std::string text) {
  EpisodeGroup group;
  group.add(episode);
  return show(group, std::move(text));
}

Entry& Narrative::show_interval(const Episode& episode, std::string text) {
  Entry& entry = show(episode, std::move(text));
  entry.duration = episode.length(facts_.end);
  entry.open = episode.is_open();
  return entry;
}

std::string Narrative::lasting(Duration length, bool open) const {
  return open ? until_the_end(measures_.cut_short, length) : "for " + about(length);
}

std::string Narrative::names(const std::vector<NodeId>& nodes) const {
  return cluster::names(ascending(nodes), seen().naming());
}

std::string Narrative::name(NodeId node) const { return cluster::name(node, seen().naming()); }

Time Narrative::not_before(const Causes& causes, Time at) const {
  const Time began = causes.empty() ? at : episodes()[causes.front()].at;
  return began > at && began <= at + 2 * kNoticed ? began : at;
}

/// An entry's cause is the nearest episode in its chain of initiating causes that an entry of another kind shows.
void Narrative::link_causes() {
  std::map<EpisodeId, std::size_t> shown;
  for (std::size_t i = 0; i < entries_.size(); ++i) {
    // Clients sample the partitions, so their stalls are not effects of a partition outage but of its cause.
    if (entries_[i].kind == Kind::kPartitionsUnserved) continue;
    for (const EpisodeId id : origins_[i]) {
      if (episodes()[id].kind == entries_[i].kind) shown.try_emplace(id, i);
    }
  }
  for (std::size_t i = 0; i < entries_.size(); ++i) {
    Entry& entry = entries_[i];
    for (const EpisodeId id : origins_[i]) {
      for (const EpisodeId direct : episodes()[id].kind == entry.kind ? episodes()[id].causes : Causes{id}) {
        if (const auto cause = shown.find(direct); cause != shown.end()) merge(entry.obstructions, {cause->second});
      }
    }
    for (const Causes* next = &origins_[i]; !next->empty() && !entry.cause; next = &episodes()[next->front()].causes) {
      const auto cause = shown.find(next->front());
      if (cause == shown.end() || entries_[cause->second].kind == entry.kind) continue;
      // A fault can hit a wait that has already begun.
      const Duration grace = episodes()[cause->first].index ? entry.duration.value_or(Duration{}) : Duration{};
      if (entries_[cause->second].at <= entry.at + grace) entry.cause = cause->second;
    }
  }
}

std::vector<Entry> Narrative::take_in_order() {
  link_causes();
  std::vector<std::size_t> order(entries_.size());
  std::iota(order.begin(), order.end(), 0U);
  // Who is killed and started again in the same moment was killed first.
  const auto is_later = [&](std::size_t i) {
    return entries_[i].kind != Kind::kStopped || entries_[i].duration == Duration{};
  };
  std::ranges::stable_sort(order, {}, [&](std::size_t i) { return std::pair(entries_[i].at, is_later(i)); });
  std::vector<std::size_t> place(order.size());
  for (std::size_t i = 0; i < order.size(); ++i) place[order[i]] = i;
  std::vector<Entry> sorted;
  for (const std::size_t i : order) {
    sorted.push_back(std::move(entries_[i]));
    for (std::size_t& index : sorted.back().obstructions) index = place[index];
    if (sorted.back().cause) sorted.back().cause = place[*sorted.back().cause];
  }
  entries_.clear();
  origins_.clear();
  made_ = {};
  return sorted;
}

std::optional<std::size_t> Narrative::last_of(Kind kind, Time from, Time to) const {
  const std::vector<std::size_t>& made = entries_of(kind);
  const auto later = std::ranges::upper_bound(made, to, {}, [&](std::size_t i) { return entries_[i].at; });
  if (later == made.begin() || entries_[*std::prev(later)].at < from) return std::nullopt;
  return *std::prev(later);
}

}  // namespace kraftsim::measure
