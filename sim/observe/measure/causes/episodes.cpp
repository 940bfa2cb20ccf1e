// The graph is walked iteratively, because a crash loop makes a chain as long as the run.
#include "sim/observe/measure/causes/episodes.hpp"

#include <algorithm>
#include <set>

namespace kraftsim::measure {

void merge(Causes& causes, const Causes& more) {
  for (const EpisodeId id : more) {
    if (std::ranges::count(causes, id) == 0) causes.push_back(id);
  }
}

EpisodeId Episodes::add(Episode episode) {
  episode.id = episodes_.size();
  by_subject_[{episode.kind, episode.node}].push_back(episode.id);
  episodes_.push_back(std::move(episode));
  return episodes_.size() - 1;
}

void Episodes::end(Kind kind, NodeId node, Time at) {
  if (Episode* const episode = last(kind, node)) episode->to = episode->to.value_or(at);
}

Episode* Episodes::last(Kind kind, NodeId node) {
  const auto ids = by_subject_.find({kind, node});
  return ids == by_subject_.end() ? nullptr : &episodes_[ids->second.back()];
}

bool Episodes::is_open(Kind kind, NodeId node) const {
  const auto ids = by_subject_.find({kind, node});
  return ids != by_subject_.end() && episodes_[ids->second.back()].is_open();
}

EpisodeList Episodes::all(std::initializer_list<Kind> kinds) const {
  EpisodeList found;
  for (const Kind kind : kinds) {
    for (auto ids = by_subject_.lower_bound({kind, kWholeCluster});
         ids != by_subject_.end() && ids->first.first == kind; ++ids) {
      for (const EpisodeId id : ids->second) found.emplace_back(episodes_[id]);
    }
  }
  std::ranges::sort(found, {}, &Episode::id);
  return found;
}

EpisodeList Episodes::of(Kind kind) const {
  EpisodeList found = all({kind});
  std::erase_if(found, [&](const Episode& episode) { return is_of_warm_up(episode); });
  return found;
}

void Episodes::attribute(EpisodeId id, const Causes& causes) {
  Causes& known = episodes_[id].causes;
  for (const EpisodeId cause : causes) {
    if (std::ranges::count(known, cause) == 0 && std::ranges::count(ancestry({cause}), id) == 0) known.push_back(cause);
  }
}

Causes Episodes::between(Kind kind, std::vector<NodeId> nodes, Time from, Time to) const {
  nodes.push_back(kWholeCluster);
  Causes found;
  for (const NodeId node : nodes) {
    const auto ids = by_subject_.find({kind, node});
    if (ids == by_subject_.end()) continue;
    auto id = std::ranges::partition_point(ids->second, [&](EpisodeId each) { return episodes_[each].at < from; });
    for (; id != ids->second.end() && episodes_[*id].at <= to; ++id) found.push_back(*id);
  }
  std::ranges::sort(found);
  return found;
}

Causes Episodes::latest(Kind kind, NodeId node, Time by) const {
  const auto ids = by_subject_.find({kind, node});
  if (ids == by_subject_.end()) return {};
  const auto later =
      std::ranges::partition_point(ids->second, [&](EpisodeId each) { return episodes_[each].at <= by; });
  return later == ids->second.begin() ? Causes{} : Causes{*std::prev(later)};
}

Causes Episodes::ancestry(const Causes& causes) const {
  Causes found;
  std::set<EpisodeId> visited;
  Causes pending(causes.rbegin(), causes.rend());
  while (!pending.empty()) {
    const EpisodeId id = pending.back();
    pending.pop_back();
    if (!visited.insert(id).second) continue;
    found.push_back(id);
    pending.insert(pending.end(), episodes_[id].causes.rbegin(), episodes_[id].causes.rend());
  }
  return found;
}

std::vector<std::size_t> Episodes::faults(const Causes& causes) const {
  std::vector<std::size_t> indexes;
  for (const EpisodeId id : ancestry(causes)) {
    const Episode& episode = episodes_[id];
    if (episode.kind == Kind::kFault && episode.index) indexes.push_back(*episode.index);
  }
  return indexes;
}

const Episode* Episodes::initiator(const Causes& causes) const {
  if (causes.empty()) return nullptr;
  const Episode* episode = &episodes_[causes.front()];
  while (!episode->causes.empty()) episode = &episodes_[episode->causes.front()];
  return episode->index ? episode : nullptr;
}

}  // namespace kraftsim::measure
