// Causes are noted by the order in which entries were added, and renumbered when the entries are sorted by time.
#include "sim/measure/narrative/narrative.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <numeric>
#include <utility>

namespace kraftsim::measure {
namespace {

constexpr Duration kEffect = std::chrono::seconds(60);  // what comes later than that has another cause

/// How likely such an entry is the cause, by whom it is about; 0: it is none.
int nearness(const Entry& entry, const Narrative::Victims& victims) {
  if (entry.kind == Kind::kMove && entry.nodes.empty()) return 0;  // he has restarted nobody
  if (share_a_node(entry.nodes, victims.nodes)) return 3;
  if (share_a_node(entry.nodes, victims.others)) return 2;
  return entry.nodes.empty() || victims.nodes.empty() ? 1 : 0;
}

}  // namespace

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

std::string until_the_end(const Chronicle& seen, Duration so_far) { return until_the_end(seen.cut_short, so_far); }

std::string until_the_end(bool cut_short, Duration so_far) {
  return fmt::format("until {} (at least {})", cut_short ? "the early end of the run" : "the end", about(so_far));
}

std::size_t Narrative::add(Entry entry) {
  entry.nodes = ascending(std::move(entry.nodes));
  made_[static_cast<std::size_t>(entry.kind)].push_back(entries_.size());
  entries_.push_back(std::move(entry));
  return entries_.size() - 1;
}

std::string Narrative::names(const std::vector<NodeId>& nodes) const {
  return cluster::names(ascending(nodes), seen_.coordination);
}

std::string Narrative::name(NodeId node) const { return cluster::name(node, seen_.coordination); }

Narrative::Cause Narrative::cause(Time at, const Victims& victims, std::initializer_list<Kind> kinds) const {
  constexpr int kFarEnough = 100;  // entries back
  Cause best;
  int best_near = 0;
  const auto look = [&](Kind kind) {
    const std::vector<std::size_t>& made = made_[static_cast<std::size_t>(kind)];  // ascending in time
    const auto time = [&](std::size_t i) { return entries_[i].at; };
    auto next = std::make_reverse_iterator(std::ranges::upper_bound(made, at, {}, time));
    for (int i = 0; i < kFarEnough && next != made.rend(); ++i, ++next) {
      const Entry& entry = entries_[*next];
      const int near = nearness(entry, victims);
      if (near == 0) continue;
      const bool stands = near == 3 && !entry.duration && (kind == Kind::kFault || kind == Kind::kBrokersFenced);
      if (!stands && entry.at + entry.duration.value_or(Duration{}) + kEffect < at) continue;
      if (best && (best_near > near || (best_near == near && entries_[*best].at >= entry.at))) continue;
      best = *next;
      best_near = near;
    }
  };
  for (const Kind kind : kinds) {
    look(kind);
    if (kind == Kind::kFault) look(Kind::kAppendsBlocked);
    if (kind == Kind::kFault) look(Kind::kDiskFull);
    if (kind == Kind::kFault) look(Kind::kMove);
  }
  return best;
}

Narrative::Victims Narrative::with_quorum(const std::optional<NodeId>& controller) const {
  if (!controller) return {};
  return {.nodes = {*controller}, .others = cluster::is_broker(*controller) ? seen_.servers : seen_.controllers};
}

std::optional<NodeId> Narrative::active_at(Time at) const {
  for (const Term& term : measures_.terms) {
    if (term.from <= at && at <= term.to.value_or(facts_.end)) return term.controller;
  }
  return {};
}

Narrative::Victims Narrative::with_controller(const std::vector<NodeId>& brokers, Time at) const {
  Victims victims = with_quorum(active_at(at));
  victims.others.insert(victims.others.end(), victims.nodes.begin(), victims.nodes.end());
  victims.nodes = brokers;
  return victims;
}

Narrative::Victims Narrative::partitions_at(Time at) const {
  Victims victims{.nodes = {}, .others = seen_.brokers};
  if (const auto active = active_at(at)) victims.others.push_back(*active);
  return victims;
}

Time Narrative::after_its_cause(Time at) const {
  const auto is_soon = [&](const auto& what) {
    return !what.nodes.empty() && what.at > at && what.at <= at + 2 * kNoticed;
  };
  const auto fault = std::ranges::find_if(seen_.faults, is_soon);
  if (fault != seen_.faults.end()) return fault->at;
  const auto act = std::ranges::find_if(seen_.acts, is_soon);
  return act == seen_.acts.end() ? at : act->at;
}

std::vector<Entry> Narrative::in_order() {
  std::vector<std::size_t> order(entries_.size());
  std::iota(order.begin(), order.end(), 0U);
  // Who is killed and started again in the same moment was killed first.
  const auto is_later = [&](std::size_t i) { return entries_[i].kind != Kind::kStopped; };
  std::ranges::stable_sort(order, {}, [&](std::size_t i) { return std::pair(entries_[i].at, is_later(i)); });
  std::vector<std::size_t> place(order.size());
  for (std::size_t i = 0; i < order.size(); ++i) place[order[i]] = i;
  std::vector<Entry> sorted;
  for (const std::size_t i : order) {
    sorted.push_back(std::move(entries_[i]));
    if (sorted.back().cause) sorted.back().cause = place[*sorted.back().cause];
  }
  return sorted;
}

Narrative::Cause Narrative::last_of(Kind kind, Time from, Time to) const {
  const std::vector<std::size_t>& made = made_[static_cast<std::size_t>(kind)];
  const auto later = std::ranges::upper_bound(made, to, {}, [&](std::size_t i) { return entries_[i].at; });
  if (later == made.begin() || entries_[*std::prev(later)].at < from) return std::nullopt;
  return *std::prev(later);
}

}  // namespace kraftsim::measure
