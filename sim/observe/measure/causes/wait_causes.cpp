// The part of CauseTracker that states which nodes and connections each kind of wait depends on.
#include <chrono>

#include "sim/model/host/channels.hpp"
#include "sim/observe/measure/causes/cause_tracker.hpp"

namespace kraftsim::measure {
namespace {

/// The first part of a wait, in which its initiating cause acts. An idle fetch hides an obstruction for half as long.
Time end_of_onset(Time from, Time to) { return std::min<Time>(to, from + std::chrono::seconds(1)); }

bool is_without_controller(const Track& track) { return track.what == Blocked::kNoController; }

bool is_within_quorum(const Track& track) {
  if (track.is_message()) return cluster::is_coordinator(track.node) && cluster::is_coordinator(track.peer);
  return cluster::is_coordinator(track.node) && (track.is_process() || track.is_write());
}

bool is_on_channel(const Track& track, std::initializer_list<world::Channel> channels) {
  return track.is_message() && std::ranges::count(channels, track.channel) > 0;
}

}  // namespace

Causes CauseTracker::behind_quorum(NodeId voter, std::optional<NodeId> peer, Time from, Time to) const {
  // If the peer is down, a clock that is ahead only shortens the wait.
  const bool is_inevitable = peer && !log_.at(to, Track{Blocked::kDown, *peer}).empty();
  Causes causes = log_.behind(from, to, [&](const Track& track) {
    if (!is_within_quorum(track) || (is_inevitable && track.what == Blocked::kClockAhead)) return false;
    if (track.is_message()) return peer ? track.joins(voter, *peer) : track.touches(voter);
    return !peer || track.node == voter || track.node == peer;
  });
  // A timeout that was suspended began earlier than its length implies.
  merge(causes, log_.at(from - std::chrono::milliseconds(1), Track{Blocked::kClockBehind, voter}));
  return causes;
}

Causes CauseTracker::behind_session(NodeId broker, Time from, Time to) const {
  namespace channel = cluster::channel;
  Causes causes = log_.behind(from, to, [&](const Track& track) {
    if (track.is_message())
      return track.touches(broker) && is_on_channel(track, {channel::kHeartbeat, channel::kSession});
    return track.node == broker && (track.is_process() || track.what == Blocked::kStarting);
  });
  // A new leader starts every session again, and finds it expired a little more than one timeout later.
  const bool in_zookeeper = cluster::is_broker(controller_);
  const NodeId server = in_zookeeper ? ensemble_leader_ : controller_;
  const Causes restarted =
      episodes_.between(in_zookeeper ? Kind::kEnsembleLeader : Kind::kController, {server}, from - (to - from) / 4, to);
  const auto is_own = [&](const Track& track) { return track.node == broker && track.is_process(); };
  if (!restarted.empty() && !in_zookeeper && log_.behind(from, to, is_own).empty()) {
    // Heartbeats still go to the previous controller while the broker cannot discover the new one.
    Causes unreachable = log_.behind(from, to, [&](const Track& track) { return track.joins(broker, server); });
    merge(unreachable, causes);
    causes = std::move(unreachable);
  }
  if (!causes.empty() && log_.at(to - Duration(1), Track{Blocked::kStarting, broker}).empty()) {
    merge(causes, restarted);
    return causes;
  }
  // The broker could send, but had not found the controller, or the other side could not handle the request.
  merge(causes, log_.behind(from, to, [&](const Track& track) {
    if (track.is_message())
      return track.touches(broker) && is_on_channel(track, {channel::kRaft, channel::kRaftBootstrap});
    return is_without_controller(track) || (track.node == broker && track.is_write()) ||
           (track.node == server && track.is_process());
  }));
  merge(causes, restarted);
  return causes.empty() && in_zookeeper ? log_.behind(from, to, is_within_quorum) : causes;
}

Causes CauseTracker::behind_replication(NodeId leader, NodeId follower, Time from, Time to) const {
  Causes causes = log_.behind(from, to,
                              [&](const Track& track) {
                                if (track.is_message())
                                  return track.joins(leader, follower) && cluster::channel::is_data(track.channel);
                                return track.is_replica() && (track.node == follower || track.node == leader);
                              },
                              {leader, follower});
  if (!causes.empty()) return causes;
  // The recovery model sends no messages, so a cut stops it without dropping any.
  return log_.behind(
      from, to, [&](const Track& track) { return track.what == Blocked::kLinkCut && track.joins(leader, follower); },
      {leader, follower});
}

Causes CauseTracker::behind_partition_outage(const Wave& wave) const {
  const auto is_outage = [](const Track& track) { return track.what == Blocked::kLeaderUnavailable; };
  const PartitionWait& longest = wave.longest();
  Causes causes;
  for (const Time start : {wave.from(), longest.from, wave.last_start()}) {
    const Causes failed = log_.at(start, is_outage, /*since=*/start);
    merge(causes, failed.empty() ? log_.at(start, is_outage) : failed);
  }
  // A new ZooKeeper-mode controller takes partitions offline just before it moves them, possibly to a failed broker.
  if (causes.empty()) causes = log_.behind(longest.from, end_of_onset(longest.from, longest.to), is_outage);
  // A running broker that is cut off from the controller never learns that it leads.
  if (causes.empty())
    causes = log_.at(longest.from, [](const Track& track) { return track.what == Blocked::kLinkCut; });
  merge(causes, log_.behind(longest.from, longest.to, is_without_controller));
  return causes;
}

/// A partition waits for a replica that has just failed, or its ISR has just become too small, or else its
/// replication is slow.
Causes CauseTracker::behind_acks_all_outage(const Wave& wave) const {
  const auto stops_replica = [](const Track& track) {
    if (track.what == Blocked::kLinkCut) {
      return !cluster::is_coordinator(track.node) && !cluster::is_coordinator(track.peer);
    }
    return cluster::is_broker(track.node) && track.is_replica() && track.what != Blocked::kRecovering;
  };
  const auto is_out = [](const Track& track) {
    return track.is({Blocked::kFenced, Blocked::kRecovering, Blocked::kLeaderUnavailable});
  };
  const PartitionWait& longest = wave.longest();
  Causes causes;
  for (const Time start : {wave.from(), longest.from, wave.last_start()}) {
    Causes found = log_.at(start, stops_replica, /*since=*/start);
    if (found.empty()) found = log_.at(start, is_out, /*since=*/start);
    if (found.empty()) found = log_.at(start, stops_replica);
    if (found.empty()) found = log_.at(start, is_out);
    merge(causes, found);
  }
  for (const Episode& shrink : episodes_.of(Kind::kIsrShrunk)) {
    if (causes.empty() && shrink.at <= longest.to && shrink.to.value_or(shrink.at) + kNoticed >= longest.from) {
      causes = {shrink.id};
    }
  }
  if (causes.empty()) {
    causes = log_.behind(longest.from, longest.to, [](const Track& track) {
      return track.is_message() && cluster::is_broker(track.node) && cluster::is_broker(track.peer) &&
             cluster::channel::is_data(track.channel);
    });
  }
  merge(causes, log_.behind(longest.from, longest.to, is_without_controller));
  return causes;
}

/// The leader's own obstructions come first. A fenced follower is outside the ISR, and matters only if that is why the
/// partition is unavailable.
Causes CauseTracker::behind_leadership(const Leadership& term, NodeId host, Time from, Time to,
                                       bool needs_followers) const {
  const NodeId leader = term.led.broker;
  Causes causes =
      log_.behind(from, to,
                  [leader, host](const Track& track) {
                    if (track.is_message() || track.what == Blocked::kLinkCut) return track.joins(leader, host);
                    return track.node == leader && ((track.is_replica() && track.what != Blocked::kRecovering) ||
                                                    track.is({Blocked::kFenced, Blocked::kLeaderUnavailable}));
                  },
                  {leader, host});
  if (!needs_followers) return causes;
  Causes of_fenced;
  for (const NodeId follower : term.led.replicas) {
    if (follower == leader) continue;
    const Causes fenced = log_.at(from, Track{Blocked::kFenced, follower});
    fenced.empty() ? merge(causes, behind_replication(leader, follower, from, to)) : merge(of_fenced, fenced);
  }
  const bool is_under_min_isr =
      std::ranges::any_of(term.under_min_isr, [&](Time at) { return at >= from && at <= to; });
  if (is_under_min_isr || causes.empty()) merge(causes, of_fenced);
  return causes;
}

/// The response to an acks=all request waits for all of its partitions.
Causes CauseTracker::behind_produce_request(NodeId leader, Time from, Time to) const {
  Causes causes;
  for (const std::int32_t partition : ever_led_.at(leader)) {
    const std::vector<Leadership>& terms = leaderships_.at(partition);
    const auto next = std::ranges::upper_bound(terms, from, {}, &Leadership::from);
    if (next == terms.begin() || next[-1].led.broker != leader) continue;
    for (const NodeId follower : next[-1].led.replicas) {
      if (follower != leader && log_.at(from, Track{Blocked::kFenced, follower}).empty())
        merge(causes, behind_replication(leader, follower, from, to));
    }
  }
  return causes;
}

std::optional<NodeId> CauseTracker::leader_at(std::int32_t partition, Time at) const {
  const auto known = leaderships_.find(partition);
  if (known == leaderships_.end()) return std::nullopt;
  const auto next = std::ranges::upper_bound(known->second, at, {}, &Leadership::from);
  return next == known->second.begin() ? std::nullopt : std::optional(next[-1].led.broker);
}

Causes CauseTracker::behind_client_stall(const PartitionWait& wait, const cluster::DataClients& clients, NodeId host,
                                         SharedCauses& shared) const {
  const bool needs_followers = clients.reads || clients.acks == cluster::Acks::kAll;
  const auto known = leaderships_.find(wait.partition);
  if (known == leaderships_.end() || known->second.empty()) return {};
  const std::vector<Leadership>& terms = known->second;
  auto first = std::ranges::upper_bound(terms, wait.from, {}, &Leadership::from);
  if (first != terms.begin()) --first;
  const auto end_of = [&](auto term) { return term + 1 == terms.end() ? wait.to : std::min(wait.to, term[1].from); };

  const Time onset = end_of_onset(wait.from, end_of(first));
  Causes causes = behind_leadership(*first, host, wait.from, onset, needs_followers);
  if (causes.empty() && needs_followers && !clients.reads) {
    const auto [of_request, is_new] = shared.of_request.try_emplace({first->led.broker, wait.from, onset});
    if (is_new) of_request->second = behind_produce_request(first->led.broker, wait.from, onset);
    causes = of_request->second;
  }
  for (auto term = first; term != terms.end() && term->from < wait.to; ++term) {
    merge(causes, behind_leadership(*term, host, std::max(wait.from, term->from), end_of(term), needs_followers));
  }
  // A client learns of a new leader only from its next request to the previous one.
  for (auto term = std::max(first, terms.begin() + 1); causes.empty() && term < terms.end(); ++term) {
    if (term->from >= wait.to || term->from + 2 * kNoticed < wait.from) continue;
    causes = behind_leadership(term[-1], host, term->from, wait.to, /*needs_followers=*/false);
    if (causes.empty())
      causes = episodes_.between(Kind::kPreferredElection, {term->led.broker}, term[-1].from, wait.to);
  }
  // A broker that is elected while it is down never reports that it leads.
  if (causes.empty()) {
    causes = log_.behind(wait.from, wait.to, [&](const Track& track) {
      return track.what == Blocked::kLeaderUnavailable && std::ranges::count(first->led.replicas, track.node) > 0;
    });
  }
  // It also needs metadata from any broker, and the leader needs the controller to change the ISR.
  const auto last = std::ranges::upper_bound(first + 1, terms.end(), wait.to, {}, &Leadership::from) - 1;
  if (causes.empty() || (last != first && 10 * (wait.to - last->from) >= wait.length())) {
    merge(causes, log_.behind(last == first ? wait.from : last->from, wait.to,
                              [&](const Track& track) { return track.is_message() && track.touches(host); }));
  }
  const auto [of_controller, is_new] = shared.of_controller.try_emplace({last->led.broker, wait.from, wait.to});
  if (is_new) {
    of_controller->second = log_.behind(wait.from, wait.to, [&](const Track& track) {
      namespace channel = cluster::channel;
      return is_without_controller(track) ||
             (is_on_channel(track, {channel::kRaft, channel::kAlterPartition, channel::kControllerToBroker,
                                    channel::kBrokerToController}) &&
              track.touches(last->led.broker));
    });
  }
  merge(causes, of_controller->second);
  return causes;
}

Causes CauseTracker::behind_metadata_operations(Time from, Time to) const {
  namespace channel = cluster::channel;
  const auto is_request = [](const Track& track) {
    return is_on_channel(track, {channel::kForwarding, channel::kKraftAdmin, channel::kZookeeperAdmin});
  };
  // During a migration, the KRaft controllers do not matter while ZooKeeper owns the metadata.
  Causes latest;
  for (const auto& [node, state] : nodes_) latest = std::max(latest, episodes_.latest(Kind::kController, node, to));
  const bool in_zookeeper = latest.empty() || cluster::is_broker(episodes_[latest.front()].node);
  const auto is_standby = [&](NodeId node) {
    return in_zookeeper && cluster::is_of_ensemble(ensemble_leader_) && node != kWholeCluster &&
           cluster::is_coordinator(node) && !cluster::is_of_ensemble(node);
  };
  // The requests arrive, but are slow to commit or to reach the brokers, or too few brokers are available.
  const auto is_handling = [&](const Track& track) {
    if (is_standby(track.node) || is_standby(track.peer)) return false;
    return is_within_quorum(track) ||
           track.is(
               {Blocked::kDown, Blocked::kFenced, Blocked::kStopping, Blocked::kStarting, Blocked::kThreadDelayed}) ||
           is_on_channel(track, {channel::kRaft, channel::kSession, channel::kControllerToBroker});
  };
  Causes causes;
  for (const Time until : {end_of_onset(from, to), to}) {
    merge(causes, log_.behind(from, until, is_without_controller));
    merge(causes, log_.behind(from, until, is_request));
    if (causes.empty()) causes = log_.behind(from, until, is_handling);
  }
  return causes;
}

Causes CauseTracker::behind_nodes(const std::vector<NodeId>& nodes, Time from, Time to) const {
  const auto is_awaited = [&](NodeId node) { return std::ranges::count(nodes, node) > 0; };
  Causes causes = log_.behind(from, to, [&](const Track& track) {
    return is_awaited(track.node) && (track.is_replica() || track.is_write() || track.what == Blocked::kFenced);
  });
  if (causes.empty()) {
    causes = log_.behind(from, to, [&](const Track& track) {
      return (track.is_message() || track.what == Blocked::kLinkCut) &&
             (is_awaited(track.node) || is_awaited(track.peer));
    });
  }
  merge(causes, log_.behind(from, to, is_without_controller));
  return causes;
}

}  // namespace kraftsim::measure
