// The part of CauseTracker that knows which fault set which state, and why each process ended.
#include <cstdlib>

#include "sim/model/data/config.hpp"
#include "sim/model/spec/keys/keys.hpp"
#include "sim/observe/measure/causes/cause_tracker.hpp"
#include "sim/observe/measure/reason_log.hpp"

namespace kraftsim::measure {
namespace {

using world::Mechanism;

/// A clock that drifts by less does not change a timeout by a tenth.
constexpr std::int32_t kSignificantDriftPpm = 100'000;

EpisodeId oldest(const Causes& faults) { return faults.empty() ? Episodes::kBackground : faults.front(); }
EpisodeId newest(const Causes& faults) { return faults.empty() ? Episodes::kBackground : faults.back(); }

}  // namespace

CauseTracker::CauseTracker(const cluster::ClusterSpec& spec) {
  for (const cluster::NodeSpec& broker : spec.brokers) {
    const std::optional<NodeId> partner = cluster::partner_of(spec, broker.id);
    nodes_[broker.id].partner = partner;
    if (partner) nodes_[*partner].partner = broker.id;
  }
  no_controller_ = record(Kind::kControllerLost, kWholeCluster, Time{}, {});
  log_.add({Blocked::kNoController}, *no_controller_, Time{});
}

EpisodeId CauseTracker::record(Kind kind, NodeId node, Time at, Causes causes, std::any payload) {
  return episodes_.add(
      {.kind = kind, .node = node, .at = at, .causes = std::move(causes), .payload = std::move(payload)});
}

// ---- faults ----

void CauseTracker::fault_started(const cluster::Injected& fault, Time at) {
  const cluster::FaultTraits traits = cluster::traits(fault.action);
  const EpisodeId id = episodes_.add({.kind = Kind::kFault, .at = at, .index = faults_.size()});
  faults_.push_back({.id = id, .sets = traits.mechanism, .nodes = fault.nodes, .cuts = fault.cuts});
  FaultState& state = faults_.back();
  state.cuts.insert(state.cuts.end(), fault.blocks.begin(), fault.blocks.end());
  const Duration length = cluster::length(fault.action);
  state.is_brief = !traits.ends_processes() && length > Duration{} && length < kNoticed;
  if (const auto* clock = cluster::clock_change(fault.action)) state.clock_step = clock->forward - clock->back;
  fault_toggled(faults_.size() - 1, !fault.whole);
  for (const auto& [link, damage] : fault.damages) {
    damages_[damage] = id;
    damaged_links_[link].push_back(id);
    state.damaged.push_back(link);
  }
  const bool loses_power = traits.scope == cluster::FaultScope::kMachine;
  const cluster::NodeChange* const change = cluster::node_change(fault.action);
  for (const NodeId node : fault.nodes) {
    NodeState& target = nodes_[node];
    set_state(state, fault.action, node, at);
    if (loses_power) target.power_loss = id;
    if (loses_power || traits.loss != cluster::LostData::kNone || traits.modes == cluster::FaultModes::kKraft) {
      target.lost_writes.insert(target.lost_writes.begin(), id);
    }
    if (change != nullptr && !change->empty()) target.reconfigured = {id};
    if (!traits.ends_processes()) continue;
    if (!traits.is_graceful()) target.ending.reset();
    target.new_address = id;
    signal(node, id, at, traits.is_graceful());
  }
}

void CauseTracker::set_state(const FaultState& fault, const cluster::FaultAction& action, NodeId node, Time at) {
  if (fault.sets == Mechanism::kNone) return;
  nodes_[node].faults[fault.sets].push_back(fault.id);
  const auto block = [&](Blocked what) {
    const Duration length = cluster::length(action);
    if (log_.at(at, Track{what, node}) == Causes{Episodes::kBackground}) log_.end({what, node}, at);
    log_.add({what, node}, fault.id, at, length > Duration{} ? at + length : kraft::kNever);
  };
  if (fault.sets == Mechanism::kPause) block(Blocked::kPaused);
  if (fault.sets == Mechanism::kDiskStall) block(Blocked::kDiskStalled);
  if (const auto* clock = cluster::clock_change(action)) {
    if (std::abs(clock->drift_ppm) >= kSignificantDriftPpm)
      block(clock->drift_ppm > 0 ? Blocked::kClockAhead : Blocked::kClockBehind);
    step_clock(node, fault.id, fault.clock_step, at);
  }
  if (fault.sets == Mechanism::kLogDirFailure) log_.add({Blocked::kLogDirOffline, node}, fault.id, at);
}

/// A step forward takes time from the running timeouts. A step back suspends them.
void CauseTracker::step_clock(NodeId node, EpisodeId fault, Duration step, Time at) {
  if (step > Duration{}) log_.add({Blocked::kClockAhead, node}, fault, at - step, at);
  if (step < Duration{}) log_.add({Blocked::kClockBehind, node}, fault, at, at - step);
}

void CauseTracker::fault_toggled(std::size_t fault, bool is_cut) {
  for (const cluster::DirectedLink& link : faults_[fault].cuts) {
    Causes& cuts = cuts_[link];
    std::erase(cuts, faults_[fault].id);
    if (is_cut) cuts.push_back(faults_[fault].id);
  }
}

void CauseTracker::fault_ended(std::size_t fault, Time at) {
  fault_toggled(fault, /*is_cut=*/false);
  const FaultState& over = faults_[fault];
  for (const cluster::DirectedLink& link : over.damaged) std::erase(damaged_links_[link], over.id);
  for (const NodeId node : over.nodes) {
    std::erase(nodes_[node].faults[over.sets], over.id);
    step_clock(node, over.id, -over.clock_step, at);
  }
  faults_[fault] = {.id = over.id};
}

void CauseTracker::link_changed(cluster::DirectedLink link, bool is_cut, Time at) {
  const Track track{Blocked::kLinkCut, link.first, link.second};
  log_.end(track, at);
  if (is_cut) log_.add(track, oldest(cuts_[link]), at);
}

/// Where faults overlap, a blockage is due to the first, and a setting to the last.
EpisodeId CauseTracker::resolve(const world::Obstruction& obstruction) {
  NodeState& node = nodes_[obstruction.node];
  switch (obstruction.mechanism) {
    case Mechanism::kDown: return node.power_loss;
    case Mechanism::kOldAddress: return node.new_address;
    case Mechanism::kCut: return oldest(cuts_[{obstruction.node, obstruction.peer}]);
    case Mechanism::kLinkDamage: return damages_[obstruction.damage];
    case Mechanism::kPause:
    case Mechanism::kDiskStall: return oldest(node.faults[obstruction.mechanism]);
    case Mechanism::kDnsFailure: {
      // A failed lookup stays in the cache after the fault.
      const Causes& failing = node.faults[Mechanism::kDnsFailure];
      if (!failing.empty()) node.dns_failure = failing.front();
      return node.dns_failure;
    }
    default: return newest(node.faults[obstruction.mechanism]);
  }
}

void CauseTracker::obstructed(const world::Obstruction& obstruction) {
  const auto& [mechanism, node, peer, channel, from, to, is_delay, damage] = obstruction;
  if (mechanism == Mechanism::kDiskError) {
    Causes causes = nodes_[node].faults[mechanism];
    merge(causes, nodes_[node].faults[Mechanism::kLogDirFailure]);
    return note_fatal(node, causes, from);
  }
  EpisodeId cause = resolve(obstruction);
  Time since = from;
  if (mechanism == Mechanism::kOldAddress || mechanism == Mechanism::kDnsFailure) {
    const auto known = name_failures_.find({peer, node});
    if (known != name_failures_.end() && from <= episodes_[known->second].to) {
      // A lookup fails at once, and the client then waits for its next attempt.
      if (mechanism == Mechanism::kDnsFailure) since = std::max(episodes_[known->second].at, from - kMergeWindow);
      // A quorum waits for many pairs in turn, so one episode represents all those with the same cause.
      const bool among_voters = cluster::is_coordinator(node) && cluster::is_coordinator(peer);
      cause = among_voters ? voter_name_failures_.try_emplace(cause, known->second).first->second : known->second;
    }
  }
  Track track{is_delay ? Blocked::kWriteDelayed : Blocked::kWriteHeld, node, peer, channel};
  if (mechanism == Mechanism::kSlowCpu) track.what = Blocked::kThreadDelayed;
  if (peer != kWholeCluster) track.what = is_delay ? Blocked::kMessageDelayed : Blocked::kMessageHeld;
  is_delay ? log_.add_delay(track, cause, from, to) : log_.add(track, cause, since, to);
}

void CauseTracker::name_failed(const world::NameFailure& failure) {
  const bool is_old = failure.problem == world::NameProblem::kOldAddress;
  const EpisodeId cause =
      resolve({.mechanism = is_old ? Mechanism::kOldAddress : Mechanism::kDnsFailure, .node = failure.server});
  EpisodeId& id = name_failures_[{failure.client, failure.server}];
  // The window is longer than any reconnect backoff, so successive attempts continue the episode.
  if (episodes_.is_of_warm_up(episodes_[id]) || episodes_[id].to < failure.at - kMergeWindow ||
      episodes_[id].as<world::NameFailure>().problem != failure.problem) {
    id = record(Kind::kNameFailure, failure.server, failure.at, {}, failure);
  }
  episodes_[id].to = std::max(episodes_[id].to, std::optional(failure.until));
  episodes_.attribute(id, {cause});
}

Causes CauseTracker::disk_faults(NodeId node) {
  Causes causes = nodes_[node].faults[Mechanism::kDiskStall];
  const Causes& slow = nodes_[node].faults[Mechanism::kSlowDisk];
  if (!slow.empty()) causes.push_back(slow.back());
  return causes;
}

// ---- processes ----

/// If the process is down already, this prolongs its absence.
void CauseTracker::signal(NodeId node, EpisodeId cause, Time at, bool is_graceful) {
  NodeState& state = nodes_[node];
  if (!is_graceful) killed_while_stopping(node, at);
  if (log_.at(at, Track{Blocked::kDown, node}).empty()) {
    if (is_graceful && !episodes_.is_open(Kind::kStopped, node)) record(Kind::kStopped, node, at, {cause}, Shutdown{});
    state.ending = state.ending.value_or(cause);
    return log_.add({Blocked::kStopping, node}, cause, at);
  }
  // An operator's action is reported after a process that had nothing to close has ended.
  if (const Causes exit = episodes_.between(Kind::kProcessEnded, {node}, at, at); !exit.empty()) {
    if (episodes_[cause].kind == Kind::kMove && std::exchange(episodes_[exit.back()].payload, {}).has_value()) {
      episodes_[record(Kind::kStopped, node, at, {cause}, Shutdown{})].to = at;
      episodes_.last(Kind::kProcessDown, node)->payload = ExitType::kClean;
    }
    return episodes_.attribute(exit.back(), {cause});
  }
  state.last_exit = record(Kind::kProcessEnded, node, at, {state.last_exit, cause});
  log_.end({Blocked::kDown, node}, at);
  log_.add({Blocked::kDown, node}, state.last_exit, at);
}

void CauseTracker::killed_while_stopping(NodeId node, Time at) {
  if (episodes_.is_open(Kind::kStopped, node)) episodes_.last(Kind::kStopped, node)->as<Shutdown>().killed = true;
  episodes_.end(Kind::kStopped, node, at);
}

bool CauseTracker::is_stopping(NodeId node) {
  const Episode* const stop = episodes_.last(Kind::kStopped, node);
  return stop != nullptr && !stop->as<Shutdown>().killed && !stop->as<Shutdown>().restarted;
}

void CauseTracker::process(NodeId node, ProcessState before, ProcessState state, Time at) {
  if (before == ProcessState::kPaused) log_.end({Blocked::kPaused, node}, at);
  if (state == ProcessState::kDown) return exited(node, at);
  NodeState& process = nodes_[node];
  if (state == ProcessState::kPaused && log_.at(at, Track{Blocked::kPaused, node}).empty()) {
    log_.add({Blocked::kPaused, node}, Episodes::kBackground, at);
  }
  if (before != ProcessState::kDown) return;
  episodes_.end(Kind::kProcessDown, node, at);
  if (Episode* const stop = episodes_.last(Kind::kStopped, node)) stop->as<Shutdown>().restarted = true;
  log_.end({Blocked::kDown, node}, at);
  if (cluster::is_broker(node)) {
    log_.add({Blocked::kStarting, node}, process.last_exit, at);
  } else {
    process.leaderless = {process.last_exit};
  }
}

void CauseTracker::exited(NodeId node, Time at) {
  NodeState& process = nodes_[node];
  Causes causes = std::exchange(process.fatal, {});
  process.last_exit =
      process.ending ? *process.ending : record(Kind::kProcessEnded, node, at, std::move(causes), ExitType::kOwn);
  if (!process.ending) episodes_[process.last_exit].reasons = process.exit_reasons;
  episodes_.end(Kind::kStopped, node, at);
  const bool is_clean = is_stopping(node) || is_stopping(process.partner.value_or(node));
  record(Kind::kProcessDown, node, at, {process.last_exit}, is_clean ? ExitType::kClean : ExitType::kUnclean);
  process.exit_reasons.clear();
  process.ending.reset();
  process.leaderless.clear();
  process.faults.erase(Mechanism::kPause);
  for (const Blocked what : {Blocked::kStarting, Blocked::kStopping, Blocked::kWriteHeld, Blocked::kWriteDelayed}) {
    log_.end({what, node}, at);
  }
  log_.add({Blocked::kDown, node}, process.last_exit, at);
}

/// The world reports an exit before the host reports its reason.
void CauseTracker::note_fatal(NodeId node, const Causes& causes, Time at) {
  for (const NodeId each : {node, nodes_[node].partner.value_or(node)}) {
    const Causes exits = episodes_.between(Kind::kProcessEnded, {each}, at, at);
    exits.empty() ? merge(nodes_[each].fatal, causes) : episodes_.attribute(exits.back(), causes);
  }
}

void CauseTracker::supervised(const SupervisorEvent& event) {
  const NodeId node = event.nodes.back();
  if (event.type == SupervisorEvent::Type::kProbeFailed) {
    const EpisodeId probe = record(
        Kind::kProbeFailed, node, event.at,
        log_.at(event.at, [node](const Track& track) { return track.node == node && track.is_replica(); }), event);
    if (event.obstacle == ProbeObstacle::kRegistration) {
      episodes_.attribute(probe, behind_session(node, event.launched, event.at));
    }
    for (const NodeId each : event.nodes) signal(each, probe, event.at, /*is_graceful=*/true);
  } else if (event.unreadable_disk) {
    const EpisodeId exit = record(Kind::kProcessEnded, node, event.at, std::exchange(nodes_[node].fatal, {}));
    record(Kind::kSupervisorRestart, node, event.at, {exit}, event);
  } else if (event.type == SupervisorEvent::Type::kKill) {
    for (const NodeId each : event.nodes) killed_while_stopping(each, event.at);
  } else {
    // The supervisor hears of an exit before this tracker does.
    const NodeState& process = nodes_[node];
    const bool is_down = !log_.at(event.at, Track{Blocked::kDown, node}).empty();
    record(event.type == SupervisorEvent::Type::kGiveUp ? Kind::kStartLimitReached : Kind::kSupervisorRestart, node,
           event.at, is_down || process.ending ? Causes{process.ending.value_or(process.last_exit)} : process.fatal,
           event);
  }
}

void CauseTracker::on(NodeId /*node*/, Time at, const cluster::OperatorActed& acted) {
  if (acted.kills) {  // the exit has been noted already
    if (Episode* const stop = episodes_.last(Kind::kStopped, acted.nodes.front())) stop->as<Shutdown>().killed = true;
    return killed_while_stopping(acted.nodes.front(), at);
  }
  const EpisodeId action =
      episodes_.add({.kind = Kind::kMove, .at = at, .index = episodes_.all({Kind::kMove}).size(), .payload = acted});
  for (const NodeId node : acted.nodes) {
    nodes_[node].new_address = action;
    signal(node, action, at, /*is_graceful=*/true);
  }
}

void CauseTracker::on(NodeId node, Time at, const cluster::DamageRead& damage) {
  const EpisodeId found = record(Kind::kDamageFound, node, at, nodes_[node].lost_writes, damage);
  if (!log_.at(at, Track{Blocked::kDown, node}).empty()) note_fatal(node, {found}, at);
}

void CauseTracker::on(NodeId node, Time at, const cluster::DiskFilled& filled) {
  const EpisodeId full = record(Kind::kDiskFull, node, at, {}, filled);
  nodes_[node].faults[Mechanism::kDiskError].push_back(full);
  note_fatal(node, {full}, at);
}

void CauseTracker::on(NodeId node, Time at, const cluster::UpgradeObserved& upgrade) {
  record(Kind::kIncompatibleNode, node, at, nodes_[node].reconfigured, upgrade);
}

void CauseTracker::on(NodeId node, Time at, const cluster::Reason& reason) {
  const Time from = at - reason.timeout.value_or(Duration{});
  if (reason.kind == cluster::Reason::Kind::kExit) {
    Causes causes = episodes_.between(Kind::kIncompatibleNode, {node}, from, at);
    if (cluster::is_broker(node) && reason.timeout) merge(causes, behind_session(node, from, at));
    merge(causes, log_.at(at - Duration(1), Track{Blocked::kStarting, node}));
    const Causes exits = episodes_.between(Kind::kProcessEnded, {node}, at, at);
    add_distinct(exits.empty() ? nodes_[node].exit_reasons : episodes_[exits.back()].reasons, {reason});
    return note_fatal(node, causes, at);
  }
  if (reason.partition && reason.key == keys::kMinInsyncReplicas.name && !leaderships_[*reason.partition].empty()) {
    leaderships_[*reason.partition].back().under_min_isr.push_back(at);
  }
  if (reason.kind != cluster::Reason::Kind::kTimeout) return;
  if (cluster::is_coordinator(node)) {
    nodes_[node].timeout = {.at = at, .length = at - from, .peer = reason.peer};
  } else if (is_session_expiry(reason)) {
    nodes_[node].session_expiry = behind_session(node, from, at);
    nodes_[node].expiry_reasons = {reason};
    for (const EpisodeId id : episodes_.between(Kind::kSessionsExpired, {node}, at, at))
      episodes_[id].reasons = {reason};
  } else if (reason.key == keys::kBrokerHeartbeatTimeout.name) {
    add_distinct(nodes_[node].expiry_reasons, {reason});
  } else if (reason.key == keys::kReplicaLagTimeMax.name && reason.peer) {
    nodes_[*reason.peer].lag_reasons = {reason};
    nodes_[*reason.peer].lag = behind_replication(node, *reason.peer, from, at);
  }
}

}  // namespace kraftsim::measure
