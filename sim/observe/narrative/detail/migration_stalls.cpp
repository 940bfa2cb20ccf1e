// Each finder recognises one way in which a migration stalls.
#include "sim/observe/narrative/detail/migration_stalls.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <utility>

#include "sim/model/spec/keys/keys.hpp"
#include "sim/model/spec/remedy.hpp"
#include "sim/observe/narrative/detail/entries.hpp"
#include "sim/observe/narrative/reason_text.hpp"

namespace kraftsim::measure {
namespace {

using Stalls = std::vector<MigrationStall>;

constexpr Duration kShortestStall = std::chrono::seconds(30);

const std::vector<NodeId>& awaited_in(const Episode& wait) { return wait.as<cluster::MigrationAwaits>().nodes; }

std::vector<NodeId> down_at(const Narrative& narrative, Time at, std::vector<NodeId> nodes) {
  std::erase_if(nodes, [&](NodeId node) {
    const Causes down = narrative.episodes().latest(Kind::kProcessDown, node, at - Duration(1));
    return down.empty() || narrative.episodes()[down.front()].to.value_or(at) < at;
  });
  return nodes;
}

std::vector<Reason> wait_reasons(const Narrative& narrative, const Episode& wait) {
  return registration_reasons(narrative.facts(), awaited_in(wait), wait.at, wait.to.value_or(narrative.facts().end));
}

std::string with_flag(const std::vector<NodeId>& nodes) {
  if (cluster::is_broker(nodes.front())) return "; " + line(cluster::Advice(cluster::KafkaDocs::kMigration));
  return "; " + line(cluster::Advice(cluster::Remedy::kEnableMigration));
}

Causes cause_of_wait(const Narrative& narrative, Time from, Time to, const std::vector<NodeId>& nodes) {
  for (const NodeId node : nodes) {
    if (Causes why = without_flag(narrative, node, from); !why.empty()) return why;
  }
  return narrative.causes().behind_nodes(nodes, from, to);
}

/// No controller with a migration driver ever became the leader.
void find_missing_driver(const Narrative& narrative, Stalls& stalls) {
  const RunInputs& seen = narrative.seen();
  const Time end = narrative.facts().end;
  const Time from = narrative.episodes().of(Kind::kMove).front().get().at;  // the controllers start
  if (!narrative.measures().migration.empty() || end - from < kShortestStall) return;
  const std::vector<NodeId> down = down_at(narrative, end, seen.controllers);
  if (!seen.without_flag.empty()) {
    stalls.push_back({.from = from,
                      .nodes = seen.without_flag,
                      .why = fmt::format("{} {} without {}, which the metadata log records permanently",
                                         narrative.names(seen.without_flag),
                                         seen.without_flag.size() == 1 ? "runs" : "run", keys::kMigrationEnable.name),
                      .advice = "; " + line(cluster::Advice(cluster::Remedy::kReformatMigrationControllers))});
  } else if (2 * down.size() >= seen.controllers.size()) {
    stalls.push_back({.from = from,
                      .nodes = down,
                      .why = fmt::format("{} of {} controllers {} down, so no leader can be elected", down.size(),
                                         seen.controllers.size(), down.size() == 1 ? "is" : "are"),
                      .causes = cause_of_wait(narrative, from, end, down)});
  }
}

void find_driver_waits(const Narrative& narrative, Stalls& stalls) {
  const Episodes& episodes = narrative.episodes();
  for (const Episode& wait : episodes.of(Kind::kMoveStood)) {
    const std::vector<NodeId>& awaited = awaited_in(wait);
    const Time to = wait.to.value_or(narrative.facts().end);
    Time from = wait.at;
    for (const Episode& act : episodes.of(Kind::kMove)) {
      if (act.at < from || act.at >= to || !share_a_node(targets_of(act), awaited)) continue;
      from = wait.to ? to : act.at;  // the operator is restarting an awaited node
    }
    const bool is_planned = !wait.to && is_plan_completed(episodes);
    if (to - from < kShortestStall || is_planned) continue;
    std::vector<NodeId> nodes = awaited;
    nodes.push_back(wait.node);
    const std::vector<Reason> reasons = wait_reasons(narrative, wait);
    // A broker that tries to register has the setting.
    const bool lacks_setting = reasons.empty() && down_at(narrative, to, awaited).empty();
    stalls.push_back({.from = from,
                      .to = wait.to,
                      .nodes = std::move(nodes),
                      .why = driver_wait_text(narrative, wait),
                      .causes = cause_of_wait(narrative, from, to, awaited),
                      .advice = lacks_setting ? with_flag(awaited) : "",
                      .reasons = reasons});
  }
}

/// The operator restarts a broker only when the replicas of all others are in sync.
void find_operator_wait(const Narrative& narrative, Stalls& stalls) {
  const Episodes& episodes = narrative.episodes();
  const Time end = narrative.facts().end;
  if (std::ranges::any_of(episodes.of(Kind::kMoveStood), &Episode::is_open)) return;
  std::map<NodeId, Time> out;  // of service at the end, and since when
  for (const Kind kind : {Kind::kProcessDown, Kind::kBrokersFenced}) {
    for (const Episode& absence : episodes.all({kind})) {
      if (absence.is_open() && cluster::is_broker(absence.node)) out.emplace(absence.node, absence.at);
    }
  }
  const Episode& last = episodes.of(Kind::kMove).back();
  for (const NodeId node : targets_of(last)) out.erase(node);
  Time from = end;
  std::vector<NodeId> nodes;
  for (const auto& [broker, since] : out) {
    from = std::min(from, since);
    nodes.push_back(broker);
  }
  from = std::max(from, last.at);
  if (nodes.empty() || end - from < kShortestStall) return;
  const bool down = down_at(narrative, end, nodes).size() == nodes.size();
  const bool lacks_setting =
      std::ranges::any_of(nodes, [&](NodeId node) { return !without_flag(narrative, node, end).empty(); });
  stalls.push_back(
      {.from = from,
       .nodes = nodes,
       .why = fmt::format("{} {} {}, and the rolling restart waits until all replicas are in sync",
                          narrative.names(nodes), nodes.size() == 1 ? "is" : "are", down ? "down" : "out of service"),
       .causes = cause_of_wait(narrative, from, end, nodes),
       .advice = lacks_setting ? with_flag(nodes) : ""});
}

/// The driver reports no broker as missing until one has registered.
void find_blocked_registration(const Narrative& narrative, Stalls& stalls) {
  const Time end = narrative.facts().end;
  for (const std::size_t index : narrative.entries_of(Kind::kRegistrationFailed)) {
    const Entry& failed = narrative.entry(index);
    if (!failed.open || end - failed.at < kShortestStall) continue;
    stalls.push_back({.from = failed.at,
                      .nodes = failed.nodes,
                      .why = narrative.names(failed.nodes) + " cannot register with the KRaft controllers" +
                             because(failed.reasons, narrative.seen().naming()),
                      .causes = cause_of_wait(narrative, failed.at, end, failed.nodes),
                      .reasons = failed.reasons,
                      .cause = index});
    return;
  }
}

}  // namespace

bool is_plan_completed(const Episodes& episodes) {
  const EpisodeList acts = episodes.of(Kind::kMove);
  return !acts.empty() && acts.back().get().as<cluster::OperatorActed>().done;
}

Causes without_flag(const Narrative& narrative, NodeId node, Time at) {
  Causes found;
  const auto is_about = [&](const auto& what) { return what.at <= at && std::ranges::count(what.nodes, node) > 0; };
  for (std::size_t i = 0; i < narrative.seen().faults.size(); ++i) {
    const FaultSeen& fault = narrative.seen().faults[i];
    const auto* const change = fault.action ? cluster::node_change(*fault.action) : nullptr;
    if (change == nullptr || fault.is_of_roll() || !is_about(fault)) continue;
    const auto flag = change->config.find(keys::kMigrationEnable.name);
    if (flag != change->config.end()) found = flag->second == 0 ? Causes{narrative.causes().of_fault(i)} : Causes{};
  }
  const auto has_restarted_it = [&](const Episode& act) {
    return act.at <= at && std::ranges::count(targets_of(act), node) > 0 &&
           act.at > narrative.episodes()[found.front()].at;
  };
  if (!found.empty() && std::ranges::any_of(narrative.episodes().of(Kind::kMove), has_restarted_it)) found.clear();
  return found;
}

std::string driver_wait_text(const Narrative& narrative, const Episode& wait) {
  std::string text = fmt::format("{} is waiting for {} to register as migration-ready", narrative.name(wait.node),
                                 narrative.names(awaited_in(wait)));
  const std::vector<NodeId> down = down_at(narrative, wait.to.value_or(narrative.facts().end), awaited_in(wait));
  if (!down.empty()) text += fmt::format("; {} {} down", narrative.names(down), down.size() == 1 ? "is" : "are");
  return text + because(wait_reasons(narrative, wait), narrative.seen().naming());
}

std::vector<MigrationStall> migration_stalls(const Narrative& narrative) {
  const Episodes& episodes = narrative.episodes();
  const bool is_in_progress = !episodes.of(Kind::kMove).empty() && !is_plan_completed(episodes);
  const bool can_proceed = is_in_progress && episodes.of(Kind::kMoveEnded).empty();
  Stalls stalls;
  if (can_proceed) find_missing_driver(narrative, stalls);
  find_driver_waits(narrative, stalls);
  if (can_proceed) find_operator_wait(narrative, stalls);
  const auto has_ended = [](const MigrationStall& stall) { return stall.to.has_value(); };
  if (is_in_progress && std::ranges::all_of(stalls, has_ended)) find_blocked_registration(narrative, stalls);
  return stalls;
}

}  // namespace kraftsim::measure
