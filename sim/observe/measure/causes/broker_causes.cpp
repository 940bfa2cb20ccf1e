// The part of CauseTracker that attributes fencing, ISR changes, partition outages, recoveries and lost records.
#include "sim/observe/measure/causes/cause_tracker.hpp"

namespace kraftsim::measure {

/// Why the controller or a leader takes the broker's replicas out of service now.
Causes CauseTracker::behind_absence(NodeId broker, Time at) const {
  if (Causes fenced = log_.at(at, Track{Blocked::kFenced, broker}); !fenced.empty()) return fenced;
  const NodeState& state = nodes_.at(broker);
  if (state.session_expiry) return *state.session_expiry;
  Causes causes = log_.at(at, [broker](const Track& track) { return track.node == broker && track.is_replica(); });
  merge(causes, state.lag);
  return causes;
}

void CauseTracker::on(NodeId node, Time at, const cluster::BrokerFenceChanged& changed) {
  NodeState& broker = nodes_[node];
  const Track track{Blocked::kFenced, node};
  const Causes fenced = log_.at(at, track);
  if (!changed.fenced) {
    record(Kind::kBrokersBack, node, at, fenced);
    episodes_.end(Kind::kBrokersFenced, node, at);
    broker.expiry_reasons.clear();
    log_.end(track, at);
    log_.end({Blocked::kStarting, node}, at);
    broker.session_expiry.reset();
  } else if (fenced.empty()) {
    Causes causes = broker.session_expiry ? episodes_.latest(Kind::kSessionsExpired, node) : Causes{};
    if (causes.empty() || episodes_[causes.front()].causes != broker.session_expiry) causes = behind_absence(node, at);
    const EpisodeId id = record(Kind::kBrokersFenced, node, at, std::move(causes),
                                is_stopping(node) ? FencingType::kRequested : FencingType::kSilent);
    episodes_[id].reasons = broker.expiry_reasons;
    broker.lag_reasons.clear();
    log_.add(track, id, at);
  }
}

void CauseTracker::on(NodeId node, Time at, const cluster::IsrChanged& changed) {
  NodeState& broker = nodes_[node];
  const Kind kind = changed.joined ? Kind::kIsrExpanded : Kind::kIsrShrunk;
  const Causes shrink = episodes_.latest(Kind::kIsrShrunk, node);
  Causes causes = changed.joined ? shrink : behind_absence(node, at);
  // A ZooKeeper-mode controller may handle a broker's failure after the broker has returned.
  if (causes.empty() && cluster::is_broker(controller_)) causes = episodes_.latest(Kind::kBrokersFenced, node);
  // One change is committed in many batches.
  Episode* change = episodes_.last(kind, node);
  const Episode* const opposite = episodes_.last(changed.joined ? Kind::kIsrShrunk : Kind::kIsrExpanded, node);
  if (change == nullptr || episodes_.is_of_warm_up(*change) || change->causes != causes ||
      change->to < at - kMergeWindow || (opposite != nullptr && opposite->id > change->id)) {
    change = &episodes_[record(kind, node, at, std::move(causes), IsrDetails{})];
  }
  change->to = at;
  change->count += changed.partitions;
  change->total = std::max({change->total, topics_.partitions, changed.partitions});
  change->as<IsrDetails>() = {change->as<IsrDetails>().last_in_sync + changed.last_in_sync, topics_.unreplicated};
  if (!changed.joined && change->reasons.empty() && !is_stopping(node)) {
    change->reasons = broker.session_expiry ? broker.expiry_reasons : broker.lag_reasons;
    const Episode& cause = episodes_[change->causes.empty() ? Episodes::kBackground : change->causes.front()];
    if (cause.kind == Kind::kBrokersFenced && change->reasons.empty()) change->reasons = cause.reasons;
  }
  broker.out_of_sync += changed.joined ? -std::min(changed.partitions, broker.out_of_sync) : changed.partitions;
  if (broker.out_of_sync == 0) broker.lag.clear();
  if (changed.joined) broker.lag_reasons.clear();
  if (changed.last_in_sync == 0) return;
  broker.out_of_sync = std::max<std::int64_t>(0, broker.out_of_sync - changed.last_in_sync);
  broker.holds_offline = true;
  update_outage(node, broker, at);
  for (const auto& [other, state] : nodes_) {
    if (state.out_of_sync > 0) episodes_.attribute(*broker.outage, episodes_.latest(Kind::kIsrShrunk, other));
  }
}

void CauseTracker::on(NodeId /*node*/, Time at, const cluster::LeadersElected& elected) {
  const bool is_unclean = elected.type == cluster::LeadersElected::Type::kUnclean;
  std::int64_t uncounted = elected.partitions;
  for (const NodeId leader : elected.leaders) {
    Causes causes;
    if (is_unclean) {
      causes =
          log_.at(at, [](const Track& track) { return track.is({Blocked::kLeaderUnavailable, Blocked::kStopping}); });
    }
    merge(causes, episodes_.latest(Kind::kIsrShrunk, leader));
    episodes_.add({.kind = is_unclean ? Kind::kUncleanElection : Kind::kPreferredElection,
                   .node = leader,
                   .at = at,
                   .causes = causes,
                   .count = std::exchange(uncounted, 0),
                   .total = std::max(topics_.partitions, elected.partitions)});
  }
}

// ---- partitions without an available leader ----

void CauseTracker::update_outage(NodeId broker, NodeState& state, Time at) {
  const Track track{Blocked::kLeaderUnavailable, broker};
  if (!state.holds_offline && state.led.unreadable == 0 && (state.serves || state.led.partitions == 0)) {
    if (std::exchange(state.outage, std::nullopt)) log_.end(track, at);
    return;
  }
  if (!state.outage) {
    state.outage = record(Kind::kPartitionsUnserved, broker, at, {});
    log_.add(track, *state.outage, at);
  }
  Causes causes = log_.at(at, [broker](const Track& each) { return each.node == broker && each.is_replica(); });
  if (causes.empty() && !state.serves) {
    causes = log_.at(at, [broker](const Track& each) {
      return each.what == Blocked::kLinkCut && each.touches(broker) && !cluster::is_coordinator(each.node) &&
             !cluster::is_coordinator(each.peer);
    });
  }
  if (state.holds_offline) merge(causes, episodes_.latest(Kind::kIsrShrunk, broker));
  episodes_.attribute(*state.outage, causes);
}

void CauseTracker::serves(NodeId broker, bool serves, Time at) {
  NodeState& state = nodes_[broker];
  state.serves = serves;
  update_outage(broker, state, at);
}

void CauseTracker::on(NodeId node, Time at, const cluster::PartitionsLed& led) {
  NodeState& broker = nodes_[node];
  const bool gains = led.partitions > broker.led.partitions;
  broker.led = led;
  if (gains && broker.serves) broker.holds_offline = false;
  update_outage(node, broker, at);
  if (!gains || !broker.outage) return;
  // The partitions of another failed broker have moved to this one, and go on waiting.
  const auto is_outage = [](const Track& track) { return track.what == Blocked::kLeaderUnavailable; };
  const Causes own = episodes_[*broker.outage].causes;
  for (const EpisodeId other : log_.at(at - Duration(1), is_outage)) episodes_.attribute(other, own);
}

void CauseTracker::on(NodeId /*node*/, Time at, const cluster::LeaderlessPartitions& partitions) {
  if (partitions.leaderless > 0) return;
  for (auto& [broker, state] : nodes_) {
    if (std::exchange(state.holds_offline, false)) update_outage(broker, state, at);
  }
}

// ---- records ----

void CauseTracker::on(NodeId /*node*/, Time at, const cluster::PartitionLed& led) {
  std::vector<Leadership>& terms = leaderships_[led.partition];
  if (terms.empty() || led.epoch >= terms.back().led.epoch) terms.push_back({at, led});
  ever_led_[led.broker].insert(led.partition);
}

void CauseTracker::on(NodeId /*node*/, Time at, const cluster::RecordsLost& lost) {
  const std::vector<Leadership>& terms = leaderships_[lost.partition];
  if (!lost.acks) return;
  const EpisodeId loss = episodes_.add({.kind = Kind::kRecordsLost, .at = at, .count = lost.records, .payload = lost});
  if (terms.empty()) return;
  const cluster::PartitionLed& present = terms.back().led;
  const auto previous = std::find_if(terms.rbegin(), terms.rend(),
                                     [&](const Leadership& term) { return term.led.broker != present.broker; });
  Causes causes;
  if (previous != terms.rend())
    causes = episodes_.between(Kind::kUncleanElection, {present.broker}, previous->from, at);
  if (lost.disks_forgot) merge(causes, nodes_[present.broker].lost_writes);
  if (previous != terms.rend() && !lost.returned_leader) {
    const Time replaced = std::prev(previous)->from;
    const NodeId leader = previous->led.broker;
    merge(causes, episodes_.between(Kind::kPreferredElection, {present.broker}, previous->from, replaced));
    merge(causes, log_.at(replaced, [&](const Track& track) {
      if (track.is_message()) return track.joins(leader, present.broker);
      return track.node == leader && (track.is_replica() || track.what == Blocked::kFenced);
    }));
  }
  if (lost.disks_forgot && lost.acks == cluster::Acks::kAll) {
    for (const NodeId replica : present.replicas) merge(causes, nodes_[replica].lost_writes);
  }
  episodes_[loss].causes = std::move(causes);
}

// ---- the recovery model ----

template <class Fact> void CauseTracker::update_recovery(Episode& episode, const Fact& fact, Time at) {
  episode.as<Progress<Fact>>().updated = at;
  episode.as<Progress<Fact>>().last = fact;
  const Track track{Blocked::kRecovering, episode.node};
  log_.end(track, at);
  fact.stage == cluster::RecoveryStage::kUnderWay ? log_.add(track, episode.id, at)
                                                  : episodes_.end(episode.kind, episode.node, at);
}

void CauseTracker::on(NodeId node, Time at, const cluster::LogLoading& loading) {
  if (!episodes_.is_open(Kind::kLogLoading, node)) {
    record(Kind::kLogLoading, node, at, {nodes_[node].last_exit}, Progress<cluster::LogLoading>{at, loading});
  }
  Episode& episode = *episodes_.last(Kind::kLogLoading, node);
  episodes_.attribute(episode.id, disk_faults(node));
  update_recovery(episode, loading, at);
}

void CauseTracker::on(NodeId node, Time at, const cluster::CatchUp& catch_up) {
  using Limit = cluster::Bottleneck::Kind;
  if (!episodes_.is_open(Kind::kCatchUp, node)) {
    Causes causes = log_.at(at, Track{Blocked::kStarting, node});
    if (causes.empty()) causes = episodes_.latest(Kind::kIsrShrunk, node);
    record(Kind::kCatchUp, node, at, std::move(causes), Progress<cluster::CatchUp>{at, catch_up, catch_up});
  }
  Episode& episode = *episodes_.last(Kind::kCatchUp, node);
  auto& [updated, first, last, bottlenecks] = episode.as<Progress<cluster::CatchUp>>();
  auto known = std::ranges::find(bottlenecks, last.bottleneck.kind, [](const auto& each) { return each.first.kind; });
  if (known == bottlenecks.end()) known = bottlenecks.insert(known, {last.bottleneck, Duration{}});
  known->second += at - updated;

  const NodeId leader = catch_up.bottleneck.leader.value_or(node);
  Causes limits;
  switch (catch_up.bottleneck.kind) {
    case Limit::kReceiveBuffer:
    case Limit::kSendBuffer:
    case Limit::kPacketLoss:
    case Limit::kLink: limits = damaged_links_[{leader, node}]; break;
    case Limit::kFollowerDisk:
    case Limit::kFollowerDiskStalled: limits = disk_faults(node); break;
    case Limit::kLeaderDisk: limits = disk_faults(leader); break;
    default:
      if (catch_up.bottleneck.blocks()) limits = behind_replication(leader, node, at, at);
  }
  episodes_.attribute(episode.id, limits);
  update_recovery(episode, catch_up, at);
}

void CauseTracker::on(NodeId node, Time at, const cluster::DiskOverloaded& disk) {
  episodes_.end(Kind::kWritesCached, node, at);
  if (disk.overloaded) record(Kind::kWritesCached, node, at, disk_faults(node), Overload{at, disk});
}

void CauseTracker::on(NodeId node, Time at, const cluster::AppendsBlocked& appends) {
  const Track track{Blocked::kAppendsBlocked, node};
  episodes_.end(Kind::kAppendsBlocked, node, at);
  if (!appends.blocked) return log_.end(track, at);
  auto& overload = episodes_.last(Kind::kWritesCached, node)->as<Overload>();
  overload.blocks = true;
  const EpisodeId id = record(Kind::kAppendsBlocked, node, at, disk_faults(node), overload);
  episodes_[id].count = appends.led;
  log_.add(track, id, at);
}

}  // namespace kraftsim::measure
