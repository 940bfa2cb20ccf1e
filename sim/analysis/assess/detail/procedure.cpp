// Copies the keys that make up a procedure from each declared rolling restart.
#include "sim/analysis/assess/detail/procedure.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <set>

#include "sim/analysis/assess/assessment.hpp"

namespace kraftsim::assess {
namespace {

Procedure::Roll declared_roll(const scenario::ObjectView& view, Duration offset) {
  Procedure::Roll roll{.offset = offset,
                       .pointer = view.pointer(),
                       .gate = view.text("gate"),
                       .wait = view.duration("wait"),
                       .initial_delay = view.maybe_duration("initial_delay").value_or(Duration())};
  for (const char* const key : {"node", "wipe"}) {
    for (const scenario::ObjectView::Item& target : view.items(key)) roll.keys[key].push_back(target.value->text);
  }
  for (const char* const key :
       {"order", "gate", "initial_delay", "wait", "grace", "downtime", "down_nodes", "blocked_nodes"}) {
    if (view.has(key)) roll.keys[key] = view.find(key)->text;
  }
  return roll;
}

}  // namespace

bool Procedure::ignores_replicas() const { return !std::ranges::all_of(rolls, &Roll::checks_replicas); }

std::string Procedure::gates() const {
  std::set<std::string> names;
  for (const Roll& roll : rolls) names.insert(roll.gate);
  return fmt::format("gate {}", fmt::join(names, " and "));
}

std::vector<std::string> Procedure::description() const {
  std::vector<std::string> sentences;
  for (const Roll& roll : rolls) {
    std::vector<std::string> keys{"gate " + roll.gate};
    for (const char* const key : {"order", "initial_delay", "wait"}) {
      if (roll.keys.contains(key)) keys.push_back(fmt::format("{} {}", key, roll.keys[key].get<std::string>()));
    }
    sentences.push_back(
        fmt::format("Procedure: {} ({}).", fmt::join(keys, ", "), is_assumed() ? "assumed" : roll.pointer));
  }
  return sentences;
}

Procedure procedure_of(const Subject& subject) {
  Procedure procedure;
  for (const scenario::ObjectView& fault : subject.stated().objects("faults")) {
    if (fault.has("rolling_restart"))
      procedure.rolls.push_back(declared_roll(fault.object("rolling_restart"), fault.duration("at")));
  }
  if (procedure.rolls.empty()) {
    for (const scenario::ObjectView& roll : subject.stated().object("deployment").objects("rolling_restart")) {
      for (const scenario::ObjectView::Item& node : roll.items("node")) {
        const auto nodes =
            cluster::fixed_nodes(cluster::parse_target(node.value->text).value_or(cluster::Target{}), subject.spec());
        if (nodes && !nodes->empty()) continue;
        throw NotAssessable(fmt::format("{}: expected existing nodes, got '{}'", node.pointer, node.value->text));
      }
      procedure.rolls.push_back(declared_roll(roll, {}));
    }
  }
  if (procedure.rolls.empty()) procedure.rolls.push_back({.keys = {{"node", "*"}}, .gate = "in_sync"});
  const Duration first = std::ranges::min(procedure.rolls, {}, &Procedure::Roll::offset).offset;
  for (Procedure::Roll& roll : procedure.rolls) {
    roll.offset -= first;
    for (const NodeId node : subject.ephemeral()) {
      if (subject.is_erased(node)) roll.keys["wipe"].push_back(subject.shown_target(node));
    }
  }
  return procedure;
}

}  // namespace kraftsim::assess
