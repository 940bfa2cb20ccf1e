// Entries of the event narrative about processes and ZooKeeper: exits, controlled shutdowns, corruption found on
// disk, session expiries and ensemble elections.
#include "sim/measure/narrative/narrative_builder.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "sim/measure/narrative/reason_text.hpp"

namespace kraftsim::measure {
namespace {

constexpr std::int64_t kManySessions = 10;                      // fewer are noticed by nobody but their owners
constexpr Duration kSlowStop = std::chrono::seconds(5);         // a healthy broker needs up to two heartbeat intervals
constexpr Duration kExitDelay = std::chrono::seconds(10);

}  // namespace

/// A process exits some time after it decides to, when its threads have stopped.
std::vector<Reason> NarrativeBuilder::exit_reasons(NodeId node, Time at) const {
  Time started = began_;
  for (const Stretch& stretch : measures_.processes) {
    if (stretch.node == node && stretch.what == "down" && stretch.to && *stretch.to < at) started = *stretch.to;
  }
  return facts_.reasons.distinct(std::max(started, at - kExitDelay), at, [&](NodeId each, const Reason& reason) {
    return each == node && reason.kind == Reason::Kind::kExit;
  });
}

void NarrativeBuilder::tell_clean_stop(const CleanStop& stop) {
  const Time end = stop.ended.value_or(facts_.end);
  const Duration took = end - stop.asked;
  if (!stop.ended && took < kNoticed) return;
  std::vector<Reason> reasons;
  if (took >= kSlowStop) {
    reasons = facts_.reasons.behind(stop.asked, end, [&](NodeId node, const Reason& reason) {
      if (node != stop.node) return false;
      if (!cluster::is_broker(node)) return reason.request == "EndQuorumEpoch";
      return (reason.request == "BrokerHeartbeat" || reason.request == "ControlledShutdown") &&
             !expired_unsent(reason);
    });
  }
  std::string text = name(stop.node);
  if (!stop.ended) {
    text += " is still shutting down " + until_the_end(seen_, took);
  } else if (stop.killed) {
    text += " is killed after failing to shut down within " + about(took);
  } else {
    text += took > Duration{} ? " completes its shutdown after " + about(took) : " shuts down";
  }
  if (cluster::is_broker(stop.node) && !reasons.empty()) {
    text += stop.ended && !stop.killed ? " of" : " while";
    text += " waiting for controller approval";
  }
  add({.at = end,
       .kind = Kind::kStopped,
       .nodes = {stop.node},
       .text = text + because(reasons, seen_.coordination),
       .duration = took,
       .reasons = reasons,
       .open = !stop.ended},
      episodes().between(Kind::kStopped, {stop.node}, stop.asked, stop.asked));
}

void NarrativeBuilder::tell_ended_processes() {
  for (const DamageFound& damage : seen_.damages) {
    add({.at = damage.at,
         .kind = Kind::kDamageFound,
         .nodes = {damage.node},
         .text = name(damage.node) + " " + damage.found});
  }
  for (const Resignation& resigned : seen_.gave_up) {
    add({.at = resigned.at,
         .kind = Kind::kGaveUp,
         .nodes = {resigned.node},
         .text = name(resigned.node) + " resigns as leader: " + resigned.why});
  }
  for (const auto& [node, at] : seen_.ended) {
    const std::vector<Reason> reasons = exit_reasons(node, at);
    add({.at = at,
         .kind = Kind::kProcessEnded,
         .nodes = {node},
         .text = name(node) + " exits" + because(reasons, seen_.coordination),
         .reasons = reasons});
  }
  for (const CleanStop& stop : seen_.stops) tell_clean_stop(stop);
}

void NarrativeBuilder::tell_sessions() {
  for (const Expiry& expiry : seen_.expiries) {
    const cluster::SessionsExpired& what = expiry.what;
    const std::vector<NodeId> brokers = ascending(what.brokers);
    if (brokers.empty() && what.expired < kManySessions) continue;
    const bool only_brokers = std::ssize(brokers) == what.expired;
    std::string text = name(expiry.server) + " expires ";
    if (only_brokers) {
      text += (brokers.size() == 1 ? "the session of " : "the sessions of ") + names(brokers);
    } else {
      text += fmt::format("{} of {} sessions", grouped(what.expired), grouped(what.open));
      if (!brokers.empty()) text += fmt::format(", including those of {},", names(brokers));
    }
    text += fmt::format(" after {} without a heartbeat", about(what.timeout));
    const std::vector<Reason> reasons = expired_sessions(brokers, expiry.at);
    if (!reasons.empty()) text += " (" + reasons.front().key + ")";
    std::vector<NodeId> nodes = brokers;
    nodes.push_back(expiry.server);
    const Causes expired = episodes().between(Kind::kSessionsExpired, nodes, expiry.at, expiry.last);
    add({.at = expiry.at,
         .kind = Kind::kSessionsExpired,
         .nodes = nodes,
         .text = std::move(text),
         .reasons = reasons,
         .count = what.expired,
         .total = what.open},
        expired);
    if (!expiry.back || what.expired < kManySessions) continue;
    add({.at = *expiry.back,
         .kind = Kind::kSessionsBack,
         .text = fmt::format("the ZooKeeper session count recovers, at up to {} per second",
                             plural(expiry.connects_most, "connection", "connections"))},
        expired);
  }
}

void NarrativeBuilder::tell_ensemble() {
  for (const Failover& failover : measures_.ensemble) {
    const auto& established = failover.at(Phase::kEstablished);
    if (!established || !failover.leader) continue;
    const Time at = failover.fault_at + *established;
    const std::vector<cluster::Reason> reasons = quorum_timeouts(failover.fault_at, at, {});
    add({.at = at,
         .kind = Kind::kEnsembleLeader,
         .nodes = {*failover.leader},
         .text = fmt::format("{} becomes the ensemble leader after {} without a leader{}",
                             name(*failover.leader), about(*established), setting_of(reasons)),
         .duration = *established,
         .reasons = reasons});
  }
}

}  // namespace kraftsim::measure
