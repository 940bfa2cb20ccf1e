// The folding: signals first, then how they are read back, then the ensemble's own, which has three signals in all.
#include "sim/observe/measure/failovers.hpp"

#include <algorithm>

#include "core/base/check.hpp"
#include "sim/observe/measure/causes/cause_tracker.hpp"
#include "sim/observe/measure/run_inputs.hpp"

namespace kraftsim::measure {
namespace {

/// How a leadership begins to end, as against what belongs to the one that follows.
bool begins_failover(Phase phase) {
  switch (phase) {
    case Phase::kDetected:
    case Phase::kPreVote:
    case Phase::kCandidate:
    case Phase::kSessionExpired:
    case Phase::kEphemeralDeleted: return true;
    case Phase::kElected:
    case Phase::kEstablished:
    case Phase::kWritable:
    case Phase::kActive:
    case Phase::kBrokersServed:
    case Phase::kStateLoaded:
    case Phase::kLastBrokerTold: return false;
  }
  ENSURE(false, "a phase without a name");
  return false;
}

void reach(Failover& failover, Phase phase, Time at) {
  if (auto& reached = failover.at(phase); !reached) reached = at - failover.fault_at;
}

}  // namespace

Failovers::Failovers(const cluster::ClusterSpec& spec)
    : kraft_(spec.coordination == cluster::Coordination::kKraft),
      quorum_(spec.coordinators.size() > 1) {
  for (const cluster::NodeSpec& broker : spec.brokers) brokers_up_.insert(broker.id);
}

void Failovers::begin(Time at) {
  failovers_.clear();
  signals_.clear();
  last_is_won_ = false;
  began_ = at;
}

// ---- signals ----

void Failovers::reached(const cluster::Observation& observation, const cluster::PhaseReached& reached,
                        const FailoverContext& run) {
  if (reached.phase == Phase::kBrokersServed) return;  // folded from BrokerServed, for both coordinations alike
  if (reached.phase == Phase::kElected && reached.epoch > leader_epoch_) {
    if (!kraft_ || leader_ != observation.node) {
      unswitched_.clear();
    } else {
      for (const auto& [broker, at] : served_) unswitched_.insert(broker);
    }
    leader_ = observation.node;
    leader_epoch_ = reached.epoch;
    served_.clear();
    forwards_.clear();
    started_later_.clear();
  }
  if (reached.epoch == won_ && !begins_failover(reached.phase)) {
    if (last_is_won_) reach(failovers_.back(), reached.phase, observation.at);
    return;
  }
  signals_.push_back({.phase = reached.phase,
                      .epoch = reached.epoch,
                      .node = observation.node,
                      .at = observation.at,
                      .cause = reached.cause});
  if (reached.phase == Phase::kActive) controller_is_active(observation.node, observation.at, run);
}

void Failovers::served(NodeId broker, const cluster::BrokerServed& by, Time at) {
  if (by.controller != leader_) return;
  const bool first = by.for_clients ? forwards_.insert(broker).second : served_.emplace(broker, at).second;
  if (first && counts(broker) && kraft_ && last_is_won_ && leader_epoch_ == won_) {
    Failover& failover = failovers_.back();
    auto turned = std::ranges::find(failover.brokers, broker, &Turned::broker);
    if (turned == failover.brokers.end()) turned = failover.brokers.insert(turned, {.broker = broker});
    // Who asked it before it was elected has found it only then.
    (by.for_clients ? turned->forwarding : turned->heartbeats) = std::max(by.turned, won_at_) - failover.fault_at;
  }
  settle_brokers();
}

void Failovers::excused(NodeId broker, bool excused) {
  if (excused) {
    excused_.insert(broker);
  } else if (excused_.erase(broker) > 0 && leader_ && cluster::is_broker(*leader_)) {
    started_later_.insert(broker);  // a ZooKeeper-mode failover reaches only the brokers that were registered before
  }
  settle_brokers();
}

void Failovers::committed(NodeId leader) {
  // A majority still follows the leader that some voter gave up: nothing came of it.
  if (kraft_ && leader == leader_ && last_elected() == nullptr) signals_.clear();
}

void Failovers::down(NodeId node) {
  if (leader_ == node) leader_.reset();
  brokers_up_.erase(node);
  served_.erase(node);
  settle_brokers();
}

void Failovers::up(NodeId node) {
  if (!cluster::is_broker(node)) return;
  brokers_up_.insert(node);
  started_later_.insert(node);
}

bool Failovers::counts(NodeId broker) const { return !excused_.contains(broker) && !started_later_.contains(broker); }

std::vector<NodeId> Failovers::awaited_brokers() const {
  std::vector<NodeId> awaited;
  if (!last_is_won_ || leader_epoch_ != won_ || failovers_.back().at(Phase::kBrokersServed)) return awaited;
  for (const NodeId broker : brokers_up_) {
    const bool has_found_it = served_.contains(broker) || unswitched_.contains(broker);
    if (counts(broker) && broker != leader_ && !has_found_it) awaited.push_back(broker);
  }
  return awaited;
}

// ---- reading them back ----

const Failovers::Signal* Failovers::last_elected() const {
  const auto last = std::find_if(signals_.rbegin(), signals_.rend(),
                                 [](const Signal& signal) { return signal.phase == Phase::kElected; });
  return last == signals_.rend() ? nullptr : &*last;
}

/// The failover is decided: reads the signals back, and keeps those that are already about the next one.
void Failovers::controller_is_active(NodeId node, Time at, const FailoverContext& run) {
  const auto won = std::find_if(signals_.rbegin(), signals_.rend(), [&](const Signal& signal) {
    return signal.phase == Phase::kElected && signal.node == node;
  });
  if (won == signals_.rend()) {  // told already, elected before anyone looked, or the migration's handover
    winner_ = node;
    return;
  }
  const Signal elected = *won;
  last_is_won_ = at >= began_;
  if (last_is_won_) {
    failovers_.push_back(fold(origin_of(elected.at, run), elected.epoch, elected.at));
    reach(failovers_.back(), Phase::kActive, at);
  }

  const auto later = static_cast<std::size_t>(signals_.rend() - won);
  Signals next;
  for (std::size_t i = later; i < signals_.size(); ++i) {
    const Signal& signal = signals_[i];
    const bool about_the_next = begins_failover(signal.phase) && signal.phase != Phase::kCandidate
                                    ? signal.epoch >= elected.epoch
                                    : signal.epoch > elected.epoch;
    if (about_the_next) next.push_back(signal);
  }
  signals_ = std::move(next);
  won_ = elected.epoch;
  winner_ = node;
  won_at_ = elected.at;
  settle_brokers();
}

/// A failover with its causes and start. It starts with the initiating fault if that hit the previous leader or its
/// majority. Otherwise it starts with the end of that fault, or with the loss of the leader.
Failover Failovers::origin_of(Time until, const FailoverContext& run) const {
  const Episodes& episodes = run.causes.episodes();
  const FaultsSeen& faults = run.seen.faults;
  const Causes causes = run.causes.behind_election(until);
  Failover failover{};
  failover.previous_leader = winner_;
  failover.faults = episodes.faults(causes);
  failover.fault_at = signals_.empty() ? until : signals_.front().at;
  const Episode* const initiator = episodes.initiator(causes);
  if (initiator != nullptr && initiator->kind == Kind::kMove) {
    failover.fault = "the operator: " + initiator->as<cluster::OperatorActed>().what;
    failover.is_of_a_fault = true;
    return failover;
  }
  const auto hit_leader = [&](std::size_t i) { return faults[i].struck_leader && faults[i].at >= won_at_; };
  if (initiator == nullptr || initiator->at < won_at_) {  // an earlier outage can continue into this one
    const auto recent = std::ranges::find_if(failover.faults, hit_leader);
    if (recent != failover.faults.end()) std::rotate(failover.faults.begin(), recent, recent + 1);
    if (recent == failover.faults.end() && initiator == nullptr) return failover;
  }
  const FaultSeen& fault = faults[failover.faults.front()];
  // A fault under which the previous leader was elected has contributed, but something else started the failover.
  if (fault.at < won_at_ && (!fault.ended || *fault.ended < won_at_)) return failover;
  const Time lost = run.lost_since >= won_at_ ? std::min(*run.lost_since, failover.fault_at) : failover.fault_at;
  if (!hit_leader(failover.faults.front()) && fault.ended && *fault.ended <= lost) {
    failover.fault = std::string(kEndOf) + fault.text;
    failover.fault_at = *fault.ended;
    return failover;
  }
  failover.is_of_a_fault = true;
  failover.fault_at = hit_leader(failover.faults.front()) && fault.at <= until ? fault.at : lost;
  failover.fault = fault.text;
  std::set<std::string> named{fault.text};
  for (const std::size_t other : failover.faults) {
    if (faults[other].at >= failover.fault_at && named.insert(faults[other].text).second) {
      failover.fault += " and " + faults[other].text;
    }
  }
  return failover;
}

/// One failover that ends in the leadership of epoch `won`, if any.
Failover Failovers::fold(Failover failover, std::optional<std::int64_t> won, Time until) const {
  std::optional<std::int64_t> base = won_;
  std::int64_t newest = won.value_or(base.value_or(0));
  std::set<std::int64_t> stood;
  for (const Signal& signal : signals_) {
    if (signal.at < failover.fault_at) continue;
    const bool beginning = begins_failover(signal.phase);
    if (beginning && signal.at > until) continue;  // about what comes after the election
    if (!beginning && signal.epoch != won) continue;
    if (beginning && failover.cause.empty()) failover.cause = signal.cause;
    if (!won) newest = std::max(newest, signal.epoch);
    if (!base && !beginning) base = signal.epoch - 1;
    if (signal.phase == Phase::kElected) failover.leader = signal.node;
    if (signal.phase == Phase::kCandidate) stood.insert(signal.epoch);
    reach(failover, signal.phase, signal.at);
  }
  failover.epochs = newest - base.value_or(newest);
  failover.elections = std::ssize(stood);
  return failover;
}

void Failovers::settle_brokers() {
  if (!last_is_won_ || !leader_ || leader_epoch_ != won_) return;
  Failover& failover = failovers_.back();
  const auto& active = failover.at(Phase::kActive);
  ENSURE(active.has_value());
  Time last = failover.fault_at + *active;
  bool any = false;
  for (const NodeId broker : brokers_up_) {
    if (!counts(broker)) continue;
    any = true;
    if (broker == *leader_) continue;  // ZooKeeper: the controller is a broker too, and needs nobody to tell it
    const auto served = served_.find(broker);
    if (served == served_.end()) return;
    last = std::max(last, served->second);
  }
  if (any) reach(failover, Phase::kBrokersServed, last);
}

/// Somebody struck the leader that won last, or one on the way to the next.
bool Failovers::leader_is_struck(const FaultsSeen& faults) const {
  return std::ranges::any_of(faults,
                             [&](const FaultSeen& fault) { return fault.struck_leader && fault.at >= won_at_; });
}

bool Failovers::settled(const FaultsSeen& faults) const {
  if (!last_is_won_ || leader_epoch_ != won_ || leader_is_struck(faults)) return false;
  const Failover& last = failovers_.back();
  const bool nothing_to_serve = std::ranges::includes(started_later_, brokers_up_);
  return (nothing_to_serve || last.at(Phase::kBrokersServed)) &&
         (!kraft_ || !quorum_ || last.at(Phase::kEstablished));
}

std::vector<Failover> Failovers::finish(Time end, const FailoverContext& run) const {
  Failovers settled = *this;
  for (const NodeId broker : unswitched_) settled.served_.emplace(broker, Time{});
  settled.settle_brokers();
  std::vector<Failover> failovers = std::move(settled.failovers_);
  if (kraft_) {
    for (const NodeId broker : awaited_brokers()) {
      std::vector<Turned>& brokers = failovers.back().brokers;
      if (std::ranges::count(brokers, broker, &Turned::broker) == 0) brokers.push_back({.broker = broker});
    }
  }
  // One that never ended is one if there is a new leader, or no controller, to show for it.
  const Signal* elected = last_elected();
  if (elected != nullptr) {
    failovers.push_back(fold(origin_of(elected->at, run), elected->epoch, elected->at));
  } else if (run.lost_since && (leader_is_struck(run.seen.faults) || !signals_.empty())) {
    failovers.push_back(fold(origin_of(end, run), std::nullopt, end));
  }
  return failovers;
}

// ---- the ensemble's own ----

void EnsembleFailovers::begin(Time at) {
  began_ = at;
  failovers_.clear();
  detected_.clear();
}

void EnsembleFailovers::reached(NodeId server, Phase phase, Time at, const FailoverContext& run) {
  if (phase == Phase::kDetected) {
    detected_.push_back(at);
  } else if (phase == Phase::kElected) {
    elected_[server] = at;
  } else if (phase == Phase::kEstablished) {
    const auto won = elected_.find(server);
    const Time elected = won == elected_.end() ? at : won->second;
    const Episodes& episodes = run.causes.episodes();
    const Causes causes = episodes.latest(Kind::kEnsembleLeader, server);
    const Episode* const initiator = episodes.initiator(causes);
    // It counts from a fault on the leader. After any other, the leader goes on for a while.
    std::vector<std::size_t> faults = episodes.faults(causes);
    const auto on_leader = std::ranges::find_if(faults, [&](std::size_t i) {
      const FaultSeen& fault = run.seen.faults[i];
      return std::ranges::count(fault.nodes, leader_) > 0 && fault.at >= led_since_ && fault.at <= elected &&
             (i == faults.front() || detected_.empty() || fault.at <= detected_.front());
    });
    const FaultSeen* const struck = on_leader == faults.end() ? nullptr : &run.seen.faults[*on_leader];
    if (struck != nullptr) std::rotate(faults.begin(), on_leader, on_leader + 1);
    const bool is_of_a_fault = struck != nullptr || (initiator != nullptr && initiator->kind == Kind::kFault);
    const FaultSeen* const cause = is_of_a_fault ? &run.seen.faults[faults.front()] : nullptr;
    const auto detected = std::ranges::find_if(detected_, [&](Time t) { return struck == nullptr || t >= struck->at; });
    const bool known = detected != detected_.end() && *detected <= elected;
    Failover failover{.fault = cause != nullptr ? cause->text : "",
                      .fault_at = struck != nullptr ? struck->at : known ? *detected : elected,
                      .cause = {},
                      .epochs = 1,
                      .leader = server,
                      .phases = {},
                      .previous_leader = leader_,
                      .faults = faults,
                      .is_of_a_fault = cause != nullptr};
    if (known) reach(failover, Phase::kDetected, *detected);
    reach(failover, Phase::kElected, elected);
    reach(failover, Phase::kEstablished, at);
    if (at >= began_) failovers_.push_back(std::move(failover));
    leader_ = server;
    led_since_ = at;
    detected_.clear();
  }
}

}  // namespace kraftsim::measure
