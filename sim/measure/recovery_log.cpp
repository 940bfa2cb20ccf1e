// A broker has at most one open episode of each kind, which is its latest.
#include "sim/measure/recovery_log.hpp"

#include <algorithm>
#include <map>

#include "sim/measure/measures.hpp"

namespace kraftsim::measure {
namespace {

template <class Fact>
RecoveryEpisode<Fact>& current_episode(std::vector<RecoveryEpisode<Fact>>& episodes, NodeId broker, Time at,
                                       const Fact& fact) {
  const auto latest = std::find_if(episodes.rbegin(), episodes.rend(),
                                   [&](const RecoveryEpisode<Fact>& episode) { return episode.broker == broker; });
  if (latest != episodes.rend() && latest->is_open()) return *latest;
  episodes.push_back({.broker = broker, .from = at, .updated = at, .first = fact, .last = fact});
  return episodes.back();
}

/// The longest episode is a lower bound unless every broker's last episode was completed.
template <class Fact>
void measure_episodes(const std::vector<RecoveryEpisode<Fact>>& episodes, Time end, std::optional<Duration>& longest,
                      bool& is_open) {
  std::map<NodeId, cluster::RecoveryStage> last;
  for (const RecoveryEpisode<Fact>& episode : episodes) {
    longest = std::max(longest.value_or(Duration{}), episode.until(end) - episode.from);
    last[episode.broker] = episode.last.stage;
  }
  is_open = std::ranges::any_of(last, [](const auto& each) { return each.second != cluster::RecoveryStage::kDone; });
}

}  // namespace

void RecoveryLog::add(NodeId broker, Time at, const cluster::LogLoading& fact) {
  Loading& episode = current_episode(loadings, broker, at, fact);
  episode.updated = at;
  episode.last = fact;
}

void RecoveryLog::add(NodeId broker, Time at, const cluster::CatchUp& fact) {
  CatchUp& episode = current_episode(catch_ups, broker, at, fact);
  auto& bottlenecks = episode.bottlenecks;
  auto known = std::ranges::find_if(bottlenecks,
                                    [&](const auto& each) { return each.first.kind == episode.last.bottleneck.kind; });
  if (known == bottlenecks.end()) known = bottlenecks.insert(known, {episode.last.bottleneck, Duration{}});
  known->second += at - episode.updated;
  episode.updated = at;
  episode.last = fact;
}

RecoveryTimes RecoveryLog::times(Time end) const {
  RecoveryTimes result;
  measure_episodes(loadings, end, result.log_recovery, result.log_recovery_open);
  measure_episodes(catch_ups, end, result.catch_up, result.catch_up_open);
  return result;
}

}  // namespace kraftsim::measure
