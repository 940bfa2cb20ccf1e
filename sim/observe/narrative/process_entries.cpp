// Events about processes and ZooKeeper: exits, controlled shutdowns, corruption found on
// disk, session expiries and ensemble elections.
#include "sim/observe/narrative/detail/entries.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "sim/observe/narrative/detail/wait_reasons.hpp"
#include "sim/observe/narrative/reason_text.hpp"

namespace kraftsim::measure {
namespace {

constexpr std::int64_t kManySessions = 10;               // fewer are listed only if a broker is among them
constexpr Duration kSlowStop = std::chrono::seconds(5);  // a healthy broker needs up to two heartbeat intervals

void add_clean_stop(Narrative& narrative, const Episode& stop) {
  const Time end = stop.to.value_or(narrative.facts().end);
  const Duration took = end - stop.at;
  if (!stop.to && took < kNoticed) return;
  std::vector<Reason> reasons;
  if (took >= kSlowStop) {
    reasons = narrative.facts().reasons.behind(stop.at, end, [&](NodeId node, const Reason& reason) {
      if (node != stop.node) return false;
      if (!cluster::is_broker(node)) return reason.request == "EndQuorumEpoch";
      return (reason.request == "BrokerHeartbeat" || reason.request == "ControlledShutdown") && !expired_unsent(reason);
    });
  }
  std::string text = narrative.name(stop.node);
  if (!stop.to) {
    text += " is still shutting down " + until_the_end(narrative.measures().cut_short, took);
  } else if (stop.as<Shutdown>().killed) {
    text += " is killed after failing to shut down within " + about(took);
  } else {
    text += took > Duration{} ? " completes its shutdown after " + about(took) : " shuts down";
  }
  if (cluster::is_broker(stop.node) && !reasons.empty()) {
    text += stop.to && !stop.as<Shutdown>().killed ? " of" : " while";
    text += " waiting for controller approval";
  }
  Entry& entry = narrative.show_interval(stop, text + because(reasons, narrative.seen().naming()));
  entry.at = end;
  entry.reasons = reasons;
  if (stop.to && stop.as<Shutdown>().killed) entry.count = 1;
}

}  // namespace

void add_process_exits(Narrative& narrative) {
  for (const Episode& damage : narrative.episodes().of(Kind::kDamageFound)) {
    narrative.show(damage, narrative.name(damage.node) + " " + damage.as<cluster::DamageRead>().found);
  }
  for (const Episode& resigned : narrative.episodes().of(Kind::kGaveUp)) {
    narrative.show(resigned,
                   narrative.name(resigned.node) + " resigns as leader: " + resigned.as<cluster::GaveUp>().why);
  }
  for (const Episode& exit : narrative.episodes().of(Kind::kProcessEnded)) {
    if (exit.payload.has_value())
      narrative.show(exit, narrative.name(exit.node) + " exits" + because(exit.reasons, narrative.seen().naming()));
  }
  for (const Episode& stop : narrative.episodes().of(Kind::kStopped)) add_clean_stop(narrative, stop);
}

void add_session_expiries(Narrative& narrative) {
  for (const Episode& expiry : narrative.episodes().of(Kind::kSessionsBack)) {
    const auto& [server, last_expiry, what, peak_connects] = expiry.as<SessionLoss>();
    const std::vector<NodeId> brokers = ascending(what.brokers);
    const bool only_brokers = std::ssize(brokers) == what.expired;
    std::string text = narrative.name(server) + " expires ";
    if (only_brokers) {
      text += (brokers.size() == 1 ? "the session of " : "the sessions of ") + narrative.names(brokers);
    } else {
      text += fmt::format("{} of {} sessions", grouped(what.expired), grouped(what.open));
      if (!brokers.empty()) text += fmt::format(", including those of {},", narrative.names(brokers));
    }
    text += fmt::format(" after {} without a heartbeat", about(what.timeout));
    std::vector<NodeId> nodes = brokers;
    nodes.push_back(server);
    const Causes expired = narrative.episodes().between(Kind::kSessionsExpired, nodes, expiry.at, last_expiry);
    std::vector<Reason> reasons;
    for (const EpisodeId id : expired) add_distinct(reasons, narrative.episodes()[id].reasons);
    if (!reasons.empty()) text += " (" + reasons.front().key + ")";
    const bool is_minor = brokers.empty() && what.expired < kManySessions;
    narrative.add({.at = expiry.at,
                   .kind = Kind::kSessionsExpired,
                   .nodes = nodes,
                   .text = std::move(text),
                   .reasons = reasons,
                   .count = what.expired,
                   .total = what.open,
                   .visibility = {is_minor ? Visibility::State::kHidden : Visibility::State::kShown}},
                  expired);
    if (!expiry.to || what.expired < kManySessions) continue;
    narrative.add({.at = *expiry.to,
                   .kind = Kind::kSessionsBack,
                   .text = fmt::format("the ZooKeeper session count recovers, at up to {} per second",
                                       plural(peak_connects, "connection", "connections"))},
                  expired);
  }
}

void add_ensemble_leaders(Narrative& narrative) {
  for (const Failover& failover : narrative.measures().ensemble) {
    const auto& established = failover.at(Phase::kEstablished);
    if (!established || !failover.leader) continue;
    const Time lost = narrative.on_clock(failover.fault_at);
    const Time at = lost + *established;
    const std::vector<cluster::Reason> reasons = quorum_timeouts(narrative.facts().reasons, lost, at);
    narrative.add({.at = at,
                   .kind = Kind::kEnsembleLeader,
                   .nodes = {*failover.leader},
                   .text = fmt::format("{} becomes the ensemble leader after {} without a leader{}",
                                       narrative.name(*failover.leader), about(*established), setting_of(reasons)),
                   .duration = established,
                   .reasons = reasons},
                  narrative.episodes().latest(Kind::kEnsembleLeader, *failover.leader, at));
  }
}

}  // namespace kraftsim::measure
