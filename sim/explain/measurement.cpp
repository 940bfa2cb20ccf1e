// Measures an effect in a run, and says whether the value is only a lower bound.
#include <algorithm>
#include <set>

#include "sim/explain/chain.hpp"
#include "sim/explain/effect.hpp"
#include "sim/measure/catalogue/unknown.hpp"

namespace kraftsim::scenario {
namespace measurement {
namespace {

using measure::Entry;
using measure::Measures;
using measure::RollResult;
using Quantity = Effect::Quantity;

bool is_in(const Scope& scope, const Scenario& scenario, const Measures& measures, const measure::Failover& failover) {
  return failover.fault_at >= scope.from && scope.admits(scenario, measures, failover.fault_at, failover.faults);
}

bool has_roll(const Measures& measures, RollResult::Outcome outcome) {
  return std::ranges::count(measures.rolls, outcome, &RollResult::outcome) > 0;
}

/// A run that a violation has ended says nothing about what would have followed.
Measurement of_verdict(const Effect& effect, const RunResult& run) {
  const bool is_inconclusive = run.verdict == Verdict::kInconclusive;
  const bool ended_early = run.invariant && *run.invariant != "Expectation";
  if (effect.quantity == Quantity::kInconclusive)
    return {.value = is_inconclusive ? 1 : 0, .is_cut_short = ended_early};
  if (effect.quantity == Quantity::kViolation) {
    if (run.invariant == effect.invariant) return {.value = 1};
    return {.is_cut_short = ended_early || (is_inconclusive && !run.only_lacks_samples())};
  }
  const std::optional<bool> held =
      effect.expectation < run.expect.size() ? run.expect[effect.expectation].held : std::nullopt;
  if (held == false) return {.value = 1};
  return {.is_cut_short = !held && !run.only_lacks_samples()};
}

Measurement of_metric(const Effect& effect, const Scenario& scenario, const Measures& measures) {
  std::vector<measure::Sample> samples;
  if (effect.metric->per == "failover") {
    for (std::size_t i = 0; i < measures.failovers.size(); ++i) {
      if (!is_in(effect.scope, scenario, measures, measures.failovers[i])) continue;
      if (const auto sample = effect.metric->sample(measures, i)) samples.push_back(*sample);
    }
  } else {
    samples = effect.metric->observed(measures);
  }
  const measure::Sample largest = measure::Censored(samples).max().value_or(measure::Sample{});
  return {.value = largest.value, .is_growing = largest.open};
}

Measurement of_events(const Effect& effect, const Entry& wanted, const Scenario& scenario, const Measures& measures) {
  Measurement result;
  std::set<cluster::NodeId> nodes;
  for (const Entry& entry : measures.events) {
    if (entry.kind != wanted.kind || entry.client != wanted.client || !entry.visibility.has_occurred()) continue;
    const Time start = start_of(entry);
    const Time end = start + entry.duration.value_or(Duration{});
    if (end < effect.scope.from || !effect.scope.admits(scenario, measures, start, entry.faults)) continue;
    if (effect.quantity == Quantity::kLongest) {
      result.value = std::max<std::int64_t>(result.value, (end - std::max(start, effect.scope.from)).count());
      result.is_growing = result.is_growing || entry.open;
    } else if (effect.quantity == Quantity::kTotal) {
      result.value += entry.count.value_or(0);
    } else {
      nodes.insert(entry.nodes.begin(), entry.nodes.end());
      result.value = std::max<std::int64_t>(1, std::ssize(nodes));
    }
  }
  if (effect.metric != nullptr && effect.scope.has_no_end() && effect.scope.unrelated.empty()) {
    // The metric also knows of an outage or a loss that has not become an event yet.
    result.is_growing = result.is_growing || (effect.metric->can_be_open() && effect.metric->so_far(measures, 0));
  }
  if (effect.metric == nullptr && result.value == 0) {
    result.may_follow = measures.unfinished.recent_fault || measures.unfinished.silent_broker ||
                        std::ranges::any_of(measures.events, &Entry::open);
  }
  return result;
}

}  // namespace
}  // namespace measurement

bool Scope::admits(const Scenario& scenario, const measure::Measures& measures, Time start,
                   const std::vector<std::size_t>& causes) const {
  if (start >= to) return false;
  if (causes.empty()) return true;
  const measure::Struck& latest = measures.faults[std::ranges::max(causes)];
  if (start >= later_faults && latest.at >= later_faults) return false;
  return latest.at > start || !latest.planned || std::ranges::count(unrelated, scenario.faults[*latest.planned]) == 0;
}

Measurement measure_effect(const Effect& effect, const Scenario& scenario, const RunResult& run) {
  using namespace measurement;
  if (effect.is_verdict()) return of_verdict(effect, run);
  const Measures& measures = run.measures;
  const bool gave_up = has_roll(measures, RollResult::Outcome::kGaveUp);
  Measurement result;
  if (effect.quantity == Quantity::kRollGivesUp) {
    if (gave_up) return {.value = 1};
  } else if (effect.quantity == Quantity::kMetric) {
    result = of_metric(effect, scenario, measures);
  } else if (effect.entry) {
    result = of_events(effect, *effect.entry, scenario, measures);
  }
  if (effect.scope.has_no_end()) {
    result.is_growing = result.is_growing || has_roll(measures, RollResult::Outcome::kUnfinished);
    result.may_follow = result.may_follow || (measures.unfinished.pending_fault && !gave_up);
  }
  result.is_cut_short = measures.cut_short;
  if (effect.metric != nullptr) result.model_gap = hidden_by(measures, effect.metric->subject).value_or("");
  for (const measure::Failover& failover : measures.failovers) {
    if (is_in(effect.scope, scenario, measures, failover))
      result.split_votes += std::max<std::int64_t>(0, failover.elections - 1);
  }
  return result;
}

}  // namespace kraftsim::scenario
