// An episode that had not completed by the end of the run makes its metric a lower bound.
#include "sim/observe/measure/detail/episode_metrics.hpp"

#include <algorithm>

#include "sim/observe/measure/causes/payloads.hpp"
#include "sim/observe/measure/supervisor_event.hpp"

namespace kraftsim::measure {
namespace {

/// The longest episode is a lower bound unless every broker's last episode was completed.
template <class Fact>
void measure_recovery(const EpisodeList& episodes, Time end, std::optional<Duration>& longest, bool& is_open) {
  std::map<NodeId, cluster::RecoveryStage> last;
  for (const Episode& episode : episodes) {
    longest = std::max(longest.value_or(Duration{}), episode.length(end));
    last[episode.node] = episode.as<Progress<Fact>>().last.stage;
  }
  is_open = std::ranges::any_of(last, [](const auto& each) { return each.second != cluster::RecoveryStage::kDone; });
}

Fenced fencing_row(const Episode& fencing, const Episode* initiator) {
  Fenced row{fencing.node, fencing.at, fencing.to, fencing.as<FencingType>() == FencingType::kRequested, {}, {}};
  if (initiator == nullptr || initiator->kind != Kind::kFault || initiator->at > fencing.at) return row;
  row.after = fencing.at - initiator->at;
  if (fencing.to) row.back = *fencing.to - initiator->at;
  return row;
}

}  // namespace

void measure_episodes(const Episodes& episodes, bool is_supervised, Time end, Measures& measures) {
  for (const Episode& fencing : episodes.of(Kind::kBrokersFenced)) {
    measures.fencings.push_back(fencing_row(fencing, episodes.initiator(fencing.causes)));
  }
  for (const Episode& stop : episodes.of(Kind::kStopped)) {
    if (stop.to && !stop.as<Shutdown>().killed) {
      measures.shutdown_ns.push_back(stop.length(end).count());
    } else {
      measures.unfinished.shutdown = std::max(measures.unfinished.shutdown.value_or(Duration{}), stop.length(end));
    }
  }
  for (const Episode& loss : episodes.of(Kind::kRecordsLost)) measures.data.lost += loss.count;
  for (const Episode& loss : episodes.of(Kind::kMetadataLost))
    measures.metadata_lost += loss.as<cluster::MetadataLost>().records;
  measures.admin_changes_failed =
      std::ranges::count(episodes.all({Kind::kVotersChange, Kind::kAdminChange}), false, has_succeeded);

  RecoveryTimes& times = measures.recovery;
  measure_recovery<cluster::LogLoading>(episodes.of(Kind::kLogLoading), end, times.log_recovery,
                                        times.log_recovery_open);
  measure_recovery<cluster::CatchUp>(episodes.of(Kind::kCatchUp), end, times.catch_up, times.catch_up_open);

  if (!is_supervised) return;
  measures.probe_kills = std::ssize(episodes.of(Kind::kProbeFailed));
  measures.supervisor_restarts = std::ranges::count_if(episodes.of(Kind::kSupervisorRestart), is_restart);
}

}  // namespace kraftsim::measure
