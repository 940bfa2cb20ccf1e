// The part of CauseTracker that attributes controller outages, elections and expired ZooKeeper sessions.
#include "sim/model/host/channels.hpp"
#include "sim/observe/measure/causes/cause_tracker.hpp"

namespace kraftsim::measure {

void CauseTracker::command_changed(const Command& command, Time at) {
  const std::optional<Time> lost = command.lost_since();
  if (!command.ensemble_lost_since()) no_majority_.clear();
  if (!lost) {
    if (std::exchange(no_controller_, std::nullopt)) log_.end({Blocked::kNoController}, at);
    return;
  }
  const auto is_unable = [](const Track& track) {
    return track.is({Blocked::kDown, Blocked::kPaused}) ||
           (track.what == Blocked::kDiskStalled && cluster::is_coordinator(track.node));
  };
  const auto is_needed = [&](NodeId node) { return node == controller_ || command.is_voter(node); };
  const auto of_quorum = [&](const Track& track) {
    return is_needed(track.node) && (is_unable(track) || (track.what == Blocked::kLinkCut && is_needed(track.peer)));
  };
  const bool begins = !no_controller_;
  if (begins) {
    // A controller that recovers only for a moment continues the same outage.
    const EpisodeId last = episodes_.latest(Kind::kControllerLost, kWholeCluster).front();
    no_controller_ = episodes_[last].at == *lost ? last : record(Kind::kControllerLost, kWholeCluster, *lost, {});
    log_.add({Blocked::kNoController}, *no_controller_, command.is_late() ? *lost : at);
  }
  Causes causes;
  if (command.is_late()) causes = behind_quorum(controller_, std::nullopt, *lost, at);
  if (begins && causes.empty()) causes = log_.at(at, of_quorum, /*since=*/at);
  if (begins && causes.empty()) causes = behind_resignation(at);
  const std::optional<NodeId> awaited = command.active() ? command.active() : elected_;
  const Causes own = log_.at(at, [&](const Track& track) { return track.node == awaited && is_unable(track); });
  merge(causes, own);
  if (!command.could_elect() || (command.active() && own.empty() && !command.is_late())) {
    merge(causes, log_.at(at, of_quorum));
    for (const NodeId voter : command.replaced_disks()) merge(causes, nodes_[voter].lost_writes);
  }
  episodes_.attribute(*no_controller_, *lost == at ? causes : without_brief_faults(causes));
  if (!command.ensemble_lost_since() || command.could_elect()) return;
  const auto of_ensemble = [&](const Track& track) { return of_quorum(track) && !track.touches(controller_); };
  merge(no_majority_, without_brief_faults(log_.at(at, of_ensemble)));
}

/// Such a fault does not prolong an outage noticeably. If it delays a vote, the next timeout records it.
Causes CauseTracker::without_brief_faults(Causes causes) const {
  std::erase_if(causes, [&](EpisodeId id) {
    const Episode& cause = episodes_[id];
    return cause.kind == Kind::kFault && cause.index && faults_[*cause.index].is_brief;
  });
  return causes;
}

void CauseTracker::cold_start() {
  if (no_controller_) episodes_.attribute(*no_controller_, {faults_.back().id});
}

/// The controller has lost its role although it could have committed.
Causes CauseTracker::behind_resignation(Time at) const {
  Causes causes = log_.at(at, Track{Blocked::kStopping, controller_});
  if (const auto own = nodes_.find(controller_); own != nodes_.end()) {
    merge(causes, own->second.session_expiry.value_or(Causes{}));
    merge(causes, own->second.leaderless);
  }
  if (!causes.empty()) return causes;
  for (const auto& [node, state] : nodes_) merge(causes, state.leaderless);
  return causes;
}

Causes CauseTracker::behind_election(Time at) const {
  return no_controller_ ? Causes{*no_controller_} : behind_resignation(at);
}

void CauseTracker::voter_removed(NodeId voter, EpisodeId request) {
  if (voter == controller_) nodes_[voter].leaderless = {request};
}

void CauseTracker::on(NodeId node, Time /*at*/, const cluster::PhaseReached& reached) {
  if (reached.phase == cluster::Phase::kElected) elected_ = node;
}

void CauseTracker::on(NodeId node, Time at, const cluster::RoleChanged& changed) {
  NodeState& voter = nodes_[node];
  if (const Timeout timeout = std::exchange(voter.timeout, {}); timeout.at == at) {
    const Causes causes = behind_quorum(node, timeout.peer, at - timeout.length, at);
    merge(voter.leaderless, causes);
    if (no_controller_) episodes_.attribute(*no_controller_, causes);
  }
  if (changed.follows && node != controller_) voter.leaderless.clear();
}

void CauseTracker::on(NodeId /*node*/, Time at, const cluster::ActiveControllerChanged& changed) {
  if (!changed.controller) return;
  Causes causes = behind_election(at);
  // Only a step of the migration passes the role between ZooKeeper mode and KRaft.
  if (cluster::is_broker(controller_) != cluster::is_broker(*changed.controller)) {
    const Causes step =
        episodes_.latest(Kind::kMove, kWholeCluster, no_controller_ ? episodes_[*no_controller_].at : at);
    no_controller_ ? episodes_.attribute(*no_controller_, step) : merge(causes, step);
  }
  nodes_[controller_].leaderless.clear();
  elected_.reset();
  controller_ = *changed.controller;
  nodes_[controller_].leaderless.clear();
  record(Kind::kController, controller_, at, std::move(causes));
}

void CauseTracker::on(NodeId node, Time at, const cluster::EnsemblePhase& reached) {
  Causes& leaderless = nodes_[node].leaderless;
  if (reached.phase == cluster::Phase::kDetected) {  // a closed connection needs no timeout
    merge(leaderless, log_.at(at, [&](const Track& track) {
      const bool is_awaited =
          node == ensemble_leader_ ? cluster::is_coordinator(track.node) : track.node == ensemble_leader_;
      return track.what == Blocked::kDown && is_awaited;
    }));
    if (node != ensemble_leader_) merge(leaderless, nodes_[ensemble_leader_].leaderless);
  } else if (reached.phase == cluster::Phase::kEstablished) {
    Causes causes = log_.at(at, Track{Blocked::kDown, ensemble_leader_});
    if (!leaderless.empty() && (causes.empty() || leaderless.front() != nodes_[node].last_exit))
      causes.swap(leaderless);
    merge(causes, std::exchange(leaderless, {}));
    merge(causes, no_majority_);
    if (no_controller_ && cluster::is_broker(controller_)) episodes_.attribute(*no_controller_, causes);
    record(Kind::kEnsembleLeader, node, at, std::move(causes));
    ensemble_leader_ = node;
  }
}

void CauseTracker::on(NodeId node, Time at, const cluster::SessionsExpired& expired) {
  const Time from = at - expired.timeout;
  for (const NodeId broker : expired.brokers) {
    const EpisodeId expiry = record(Kind::kSessionsExpired, broker, at, behind_session(broker, from, at));
    episodes_[expiry].reasons = nodes_[broker].expiry_reasons;
    if (no_controller_ && broker == elected_.value_or(controller_)) episodes_.attribute(*no_controller_, {expiry});
  }
  if (expired.expired == std::ssize(expired.brokers)) return;
  record(Kind::kSessionsExpired, node, at, log_.behind(from, at, [node](const Track& track) {
    if (track.is_message()) return track.channel == cluster::channel::kSession;
    return track.node == node && (track.is_process() || track.is_write());
  }));
}

void CauseTracker::on(NodeId node, Time at, const cluster::GaveUp& gave_up) {
  const Causes resignation{record(Kind::kGaveUp, node, at, {}, gave_up)};
  nodes_[node].leaderless = resignation;
  if (no_controller_) episodes_.attribute(*no_controller_, resignation);
}

void CauseTracker::on(NodeId node, Time at, const cluster::MetadataLost& lost) {
  Causes causes = nodes_[node].lost_writes;
  for (const auto& [voter, state] : nodes_) {
    if (!cluster::is_coordinator(voter)) continue;
    merge(causes, state.lost_writes);
    merge(causes, state.reconfigured);
  }
  merge(causes, behind_election(at));
  episodes_.add({.kind = Kind::kMetadataLost,
                 .node = node,
                 .at = at,
                 .causes = causes,
                 .count = lost.topics,
                 .total = std::max(topics_.topics, lost.topics),
                 .payload = lost});
}

}  // namespace kraftsim::measure
