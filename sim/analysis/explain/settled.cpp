// Joins the faults that a run has carried out with their rows in its measures.
#include "sim/analysis/explain/chain.hpp"
#include "sim/observe/measure/fault_seen.hpp"
#include "sim/observe/narrative/fault_words.hpp"

namespace kraftsim::scenario {

std::vector<Settled> faults_of(const RunResult& run) {
  std::vector<Settled> faults;
  const auto is_of_roll = [&](const measure::Struck& struck) {
    return struck.planned && std::ranges::count(run.measures.rolls, struck.planned, &measure::RollResult::planned) > 0;
  };
  auto roll = run.measures.rolls.begin();
  auto struck = run.measures.faults.begin();
  for (const cluster::Fault& fault : run.faults) {
    Settled settled{.fault = fault, .is_supervised = run.measures.supervisor_restarts.has_value()};
    std::optional<std::size_t> planned;
    if (traits(fault.action).is_roll()) {
      for (std::size_t i = 0; i < run.measures.faults.size(); ++i) {
        const measure::Struck& step = run.measures.faults[i];
        const bool is_during = step.at >= roll->from && step.at <= roll->to.value_or(kraft::kNever);
        if (step.planned == roll->planned && is_during) settled.recorded.insert(i);
      }
      planned = roll->planned;
      settled.nodes = (roll++)->nodes;
    } else {
      struck = std::find_if(struck, run.measures.faults.end(), [&](const measure::Struck& each) {
        return each.planned && !each.nodes.empty() && each.at == fault.at && !is_of_roll(each);
      });
      if (struck != run.measures.faults.end()) {
        settled.recorded = {static_cast<std::size_t>(struck - run.measures.faults.begin())};
        settled.controller = struck->controller;
        planned = struck->planned;
        settled.nodes = (struck++)->nodes;
      }
      for (const measure::Failover& failover : run.measures.ensemble) {
        if (intersect(failover.faults, settled.recorded)) settled.ensemble_leader = failover.previous_leader;
      }
    }
    if (!planned) continue;  // the run ended in the event that injected it
    settled.planned = *planned;
    faults.push_back(std::move(settled));
  }
  return faults;
}

bool is_recorded_cause(const Settled& fault, const Effect& effect) {
  return effect.entry && intersect(effect.entry->faults, fault.recorded);
}

std::string words(const Settled& fault, cluster::Naming naming, bool brief) {
  const bool with_roles = !brief || fault.nodes.size() == 1;
  return measure::words({.text = line(fault.fault.action),
                         .action = fault.fault.action,
                         .nodes = fault.nodes,
                         .at = fault.fault.at,
                         .ended = {},
                         .controller = with_roles ? fault.controller : std::nullopt,
                         .ensemble_leader = with_roles ? fault.ensemble_leader : std::nullopt},
                        naming, fault.is_supervised);
}

}  // namespace kraftsim::scenario
