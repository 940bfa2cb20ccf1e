// Selects the effect that a question means, and defines its quantity and its scope.
#include "sim/analysis/explain/effect.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <chrono>
#include <stdexcept>
#include <tuple>
#include <utility>

#include "sim/analysis/explain/chain.hpp"
#include "sim/observe/measure/catalogue/events.hpp"
#include "sim/observe/measure/catalogue/queries.hpp"
#include "sim/observe/narrative/availability_effects.hpp"
#include "sim/run/expect.hpp"

namespace kraftsim::scenario {
namespace {

using measure::about;
using measure::Entry;
using measure::Severity;
using measure::Symptom;
using Quantity = Effect::Quantity;

/// The same event comes this much sooner or later with another seed.
constexpr Duration kShift = std::chrono::seconds(3);

/// With each entry at the time when it began.
std::vector<Entry> by_start(std::vector<Entry> events) {
  for (Entry& entry : events) entry.at = start_of(entry);
  return events;
}

/// The metric that equals the quantity of this kind of event in a whole run; null if there is none.
const measure::Metric* quantity_metric(measure::Kind kind) {
  const measure::Metric* const metric = measure::metric_of(kind);
  return metric != nullptr && (metric->role == measure::Role::kLoss || metric->is_outage_duration()) ? metric : nullptr;
}

bool has_fixed_times(const cluster::Fault& fault) {
  return fault.latest <= fault.at && fault.when.empty() && !fault.condition && fault.every.is_constant() &&
         !traits(fault.action).is_roll();
}

/// The fault is not a recorded cause of the entry. It began only after the entry's end, or has caused a separate event.
bool is_unrelated(const measure::Measures& measures, std::size_t planned, const Entry& entry) {
  const auto is_it = [&](std::size_t fault) { return measures.faults[fault].planned == planned; };
  const auto began_before = [&](const measure::Struck& each) {
    return each.planned == planned && each.at <= end_of(entry);
  };
  const auto is_caused = [&](const Entry& other) {
    return other.kind == entry.kind && std::ranges::any_of(other.faults, is_it);
  };
  return std::ranges::none_of(entry.faults, is_it) &&
         (std::ranges::none_of(measures.faults, began_before) || std::ranges::any_of(measures.events, is_caused));
}

/// From the entry's last recorded cause on, without the consequences of the faults that follow its end. A fault whose
/// time depends on the seed bounds the scope only with its earliest time.
Scope scope_of(const Scenario& scenario, const measure::Measures& measures, const Entry& entry) {
  Scope scope;
  if (entry.at == Time{} && entry.open) return scope;
  bool is_fixed = true;
  for (const std::size_t cause : entry.faults) {
    const measure::Struck& struck = measures.faults[cause];
    const cluster::Fault* const fault = struck.planned ? &scenario.faults[*struck.planned] : nullptr;
    is_fixed = is_fixed && fault != nullptr && has_fixed_times(*fault);
    if (fault == nullptr || !fault->when.empty() || struck.at > entry.at) continue;
    scope.from = std::max(scope.from, has_fixed_times(*fault) ? struck.at : fault->at);
  }
  for (const measure::Struck& struck : measures.faults) {
    if (!is_fixed || entry.open || struck.at <= end_of(entry) || !struck.planned) continue;
    const cluster::Fault& fault = scenario.faults[*struck.planned];
    const Time earliest = has_fixed_times(fault) ? struck.at : fault.when.empty() ? fault.at : Time{};
    if (earliest > end_of(entry)) scope.later_faults = std::min(scope.later_faults, earliest);
  }
  for (std::size_t planned = 0; planned < scenario.faults.size(); ++planned) {
    if (!has_fixed_times(scenario.faults[planned]) && is_unrelated(measures, planned, entry)) {
      scope.unrelated.push_back(scenario.faults[planned]);
    }
  }
  return scope;
}

/// Narrows the scope so that a separate event of the same kind, which would hide the entry, lies outside it.
void exclude_others(const Scenario& scenario, const measure::Measures& measures, const std::vector<Entry>& events,
                    const Entry& entry, bool equal_ones_too, Scope& scope) {
  // A change can move the steps of a rolling restart, and their events would then leave a scope of fixed times.
  for (const std::size_t cause : entry.faults) {
    const std::optional<std::size_t> planned = measures.faults[cause].planned;
    if (planned && !has_fixed_times(scenario.faults[*planned])) return;
  }
  for (const Entry& other : events) {
    if (&other == &entry || other.kind != entry.kind || other.client != entry.client) continue;
    if (other.duration <= entry.duration && !equal_ones_too) continue;
    if (!scope.admits(scenario, measures, other.at, other.faults)) continue;
    if (end_of(other) < entry.at && end_of(other) >= scope.from) {
      scope.from = end_of(other) + std::min(kShift, (entry.at - end_of(other)) / 2);
    } else if (other.at > end_of(entry)) {
      scope.to = std::min(scope.to, other.at - std::min(kShift, (other.at - end_of(entry)) / 2));
    }
  }
}

/// The effect as an entry, where the narrative has none.
Entry as_entry(Time at, std::optional<Duration> duration, std::string text, std::vector<std::size_t> faults = {}) {
  return {.at = at,
          .kind = measure::Kind::kFaultOver,
          .text = std::move(text),
          .duration = duration,
          .faults = std::move(faults)};
}

/// The samples of the metric, or only that of the last failover that began by `at`.
std::vector<measure::Sample> samples_of(const measure::Metric& metric, const measure::Measures& measures,
                                        std::optional<Time> at) {
  if (!at) return metric.observed(measures);
  if (metric.per != "failover") {
    throw std::invalid_argument(
        fmt::format("a time selects a failover, but '{}' is not a metric of failovers", metric.name));
  }
  std::vector<measure::Sample> samples;
  for (std::size_t i = 0; i < measures.failovers.size() && measures.failovers[i].fault_at <= *at; ++i) {
    samples.clear();
    if (const auto sample = metric.sample(measures, i)) samples.push_back(*sample);
  }
  return samples;
}

Effect of_metric(const Scenario& scenario, const RunResult& run, const std::vector<Entry>& events,
                 const measure::Metric& metric, std::optional<Time> at = {}) {
  const measure::Censored samples(samples_of(metric, run.measures, at));
  if (!samples.max()) throw std::invalid_argument(fmt::format("this run has no sample of '{}'", metric.name));
  const bool is_time = measure::is_time(metric.unit);
  const measure::Sample largest = *samples.max();
  const std::string size =
      (largest.open ? "at least " : "") + (is_time ? about(Duration(largest.value)) : measure::grouped(largest.value));
  Effect effect{.quantity = Quantity::kMetric,
                .text = fmt::format("{} is {} ({})", metric.name, size, metric.what),
                .metric = &metric,
                .subject = metric.subject,
                .until = run.measures.end,
                .size = largest.value,
                .is_time = is_time,
                .open = largest.open};
  for (const Entry& entry : events) {
    const bool has_the_value = is_time ? entry.duration == Duration(largest.value) : entry.count > 0;
    if (!effect.entry && has_the_value && quantity_metric(entry.kind) == &metric) effect.entry = entry;
  }
  for (std::size_t i = 0; metric.per == "failover" && i < run.measures.failovers.size(); ++i) {
    const measure::Failover& failover = run.measures.failovers[i];
    if (const auto sample = metric.sample(run.measures, i); !sample || sample->value != effect.size) continue;
    if (at && failover.fault_at > *at) break;
    const Duration length = failover.at(cluster::Phase::kActive).value_or(run.measures.end - failover.fault_at);
    effect.entry = as_entry(failover.fault_at, length, effect.text, failover.faults);
    effect.scope = scope_of(scenario, run.measures, *effect.entry);
    effect.scope.from = std::min(effect.scope.from, failover.fault_at);
  }
  if (effect.entry && is_time) {
    effect.onset = std::min(effect.entry->at, scope_of(scenario, run.measures, *effect.entry).from);
    effect.until = end_of(*effect.entry);
  }
  return effect;
}

/// `entry` is one of `events`. Unless a time selects it, a loss counts in the whole run.
Effect effect_of(const Scenario& scenario, const RunResult& run, const std::vector<Entry>& events, const Entry& entry,
                 bool is_selected_by_time) {
  Effect effect{.text = entry.text,
                .entry = entry,
                .subject = measure::subject_of(entry.kind),
                .until = end_of(entry),
                .size = 1,
                .open = entry.open};
  if (entry.kind == measure::Kind::kDegradedEnd) {
    effect.quantity = Quantity::kEndsDegraded;
    return effect;
  }
  if (entry.kind == measure::Kind::kRollIncomplete) {
    effect.quantity = Quantity::kRollGivesUp;
    if (!entry.open) return effect;
    const auto is_its_duration = [&](const measure::Metric& each) {
      return each.subject == effect.subject && each.unit == measure::Unit::kNanoseconds;
    };
    effect = of_metric(scenario, run, events, *std::ranges::find_if(measure::metrics(), is_its_duration));
    effect.text = entry.text;
    effect.entry = entry;
    return effect;
  }
  const bool is_loss = measure::has_severity(entry.kind, Severity::kLoss);
  effect.is_time = !is_loss && entry.duration > Duration{};
  effect.quantity = is_loss ? Quantity::kTotal : effect.is_time ? Quantity::kLongest : Quantity::kNodes;
  if (effect.quantity != Quantity::kNodes) effect.metric = quantity_metric(entry.kind);
  if (!is_loss || is_selected_by_time) {
    effect.scope = scope_of(scenario, run.measures, entry);
    exclude_others(scenario, run.measures, events, entry, is_selected_by_time && effect.quantity == Quantity::kNodes,
                   effect.scope);
  }
  effect.onset = effect.scope.from;
  effect.size = effect.is_time ? entry.duration->count() : measure_effect(effect, scenario, run).value;
  if (is_loss && effect.size > entry.count) {
    effect.text += fmt::format("; {} {} in total", is_selected_by_time ? "these faults lose" : "the run loses",
                               measure::grouped(effect.size));
    for (const Entry& later : events) {
      if (later.kind != entry.kind || later.at >= effect.scope.later_faults) continue;
      effect.until = std::max(effect.until, later.at);
    }
  }
  return effect;
}

Effect of_violation(const RunResult& run, const std::string& invariant) {
  return {.quantity = Quantity::kViolation,
          .text = invariant + ": " + run.detail,
          .entry = as_entry(run.violated_at, {}, invariant + " is violated"),
          .invariant = invariant,
          .until = run.violated_at,
          .size = 1};
}

/// None unless a failed expectation has determined the verdict.
std::optional<Limit> failed_limit(const Scenario& scenario, const RunResult& run) {
  const auto failed = std::ranges::find(run.expect, std::optional(false), &ExpectationResult::held);
  if (run.invariant != "Expectation" || failed == run.expect.end()) return std::nullopt;
  std::vector<Expectation> checked = scenario.expect;
  std::erase_if(checked, [&](const Expectation& each) { return !is_judged_per_run(each, run.coordination); });
  const auto index = static_cast<std::size_t>(failed - run.expect.begin());
  Limit limit{.expected = checked.at(index), .text = failed->text, .index = index};
  limit.is_too_low = limit.expected.above && failed->observed_ns <= limit.expected.above->count();
  for (std::size_t i = 0; i < run.expect.size(); ++i) {
    if (run.expect[i].held == true) limit.passed.push_back(i);
  }
  return limit;
}

/// An expectation concerns the whole run. Its entry has the causes of the metric's worst event.
Effect of_limit(const Scenario& scenario, const RunResult& run, const std::vector<Entry>& events, const Limit& limit) {
  const measure::Metric* const metric = measure::find_metric(limit.expected.metric);
  Effect effect = metric != nullptr ? of_metric(scenario, run, events, *metric) : Effect{};
  if (metric != nullptr && !effect.entry) {
    for (const Entry& entry : events) {
      const bool is_worse = !effect.entry || entry.duration > effect.entry->duration;
      if (entry.kind == metric->event && is_worse) effect.entry = entry;
    }
  }
  if (!effect.entry) effect.entry = as_entry(run.violated_at, {}, {});
  effect.entry->text = "an expectation failed";
  effect.text = "an expectation failed: " + run.detail;
  effect.quantity = metric != nullptr ? Quantity::kLimit : Quantity::kExpectation;
  effect.limit = limit;
  effect.scope = {};
  effect.until = run.violated_at;
  const Measurement size = measure_effect(effect, scenario, run);
  effect.size = size.value;
  effect.open = size.is_growing;
  return effect;
}

/// Partitions lose acknowledged records, although no simulated producer has written any of them.
Effect of_possible_loss(const Scenario& scenario, const RunResult& run, const std::vector<Entry>& events) {
  Effect effect = of_metric(scenario, run, events, *measure::find_metric("partitions_with_loss"));
  effect.text = fmt::format("{}", fmt::join(measure::partition_loss_effects(run.measures), "; "));
  effect.until = run.measures.availability.value().losses.back().at;
  return effect;
}

/// The longest period in which producers were slow, or else consumers, which are slow if their producers are.
const Entry* slowest_clients(const measure::Measures& measures, const std::vector<Entry>& events) {
  const auto rank = [&](const Entry& entry) {
    return std::pair(!measures.data.clients.at(static_cast<std::size_t>(entry.client.value())).reads, entry.duration);
  };
  const Entry* found = nullptr;
  for (const Entry& entry : events) {
    if (entry.kind == measure::Kind::kClientsSlow && (found == nullptr || rank(entry) > rank(*found))) found = &entry;
  }
  return found;
}

/// The longest outage or blocked migration that the timeline shows. One that has not ended has priority.
const Entry* worst_outage(const std::vector<Entry>& events) {
  std::vector<Symptom> outages = measure::symptoms();
  std::erase_if(outages, [](const Symptom& each) {
    return each.severity != Severity::kBlockedMigration && each.severity != Severity::kOutage;
  });
  const auto rank = [&](const Entry& entry) { return std::ranges::find(outages, entry.kind, &Symptom::event); };
  const auto length = [](const Entry& entry) { return entry.duration.value_or(Duration{}); };
  const Entry* found = nullptr;
  for (const Entry& entry : events) {
    if (!entry.visibility.is_shown() || rank(entry) == outages.end()) continue;
    if (found != nullptr && entry.open != found->open) {
      if (entry.open) found = &entry;
      continue;
    }
    // What follows from something else lasts a little longer than that.
    const Duration margin = found != nullptr && found->kind != entry.kind ? length(*found) / 5 : Duration{};
    const bool comes_first = found != nullptr && rank(entry) < rank(*found);
    if (found == nullptr || length(entry) + (comes_first ? margin : -margin) > length(*found)) found = &entry;
  }
  return found;
}

/// The first event of the most severe kind, among the losses and the events that the timeline shows.
const Entry* most_severe(const std::vector<Entry>& events) {
  for (const Symptom& symptom : measure::symptoms()) {
    const auto found = std::ranges::find_if(events, [&](const Entry& entry) {
      return entry.kind == symptom.event && (symptom.severity == Severity::kLoss || entry.visibility.is_shown());
    });
    if (found != events.end()) return &*found;
  }
  return nullptr;
}

/// What was going on at that time; failing that, what began next to it. A recovery yields to any other symptom.
const Entry* closest(const std::vector<Entry>& events, const Question& question) {
  const std::vector<Symptom> symptoms = measure::symptoms();
  const Entry* found = nullptr;
  std::tuple<Duration, bool, Duration> least;
  for (const Entry& entry : events) {
    const auto symptom = std::ranges::find(symptoms, entry.kind, &Symptom::event);
    const auto is = [&](Severity severity) { return symptom != symptoms.end() && symptom->severity == severity; };
    // A question about a migration concerns what blocked it, if anything did.
    const bool is_asked_for =
        entry.kind == question.kind || (question.kind == measure::Kind::kMove && is(Severity::kBlockedMigration));
    if (question.kind ? !is_asked_for : symptom == symptoms.end() || !entry.visibility.is_shown()) continue;
    const Time at = question.at.value_or(entry.at);
    const Duration away = std::max({entry.at - at, at - end_of(entry), Duration{}});
    const std::tuple order(away, is(Severity::kRecovery), -entry.duration.value_or(Duration{}));
    if (found != nullptr && order >= least) continue;
    found = &entry;
    least = order;
  }
  return found;
}

}  // namespace

std::optional<Effect> choose_effect(const Scenario& scenario, const RunResult& run, const Question& question) {
  const std::vector<Entry> events = by_start(run.measures.events);
  const auto of_entry = [&](const Entry& entry) {
    return effect_of(scenario, run, events, entry, question.at.has_value());
  };
  if (question.metric) {
    const measure::Metric* metric = measure::find_metric(*question.metric);
    if (metric == nullptr)
      throw std::invalid_argument(fmt::format("unknown metric '{}'; see 'kraftsim list metrics'", *question.metric));
    Effect effect = of_metric(scenario, run, events, *metric, question.at);
    return effect.size > 0 || effect.open ? std::optional(std::move(effect)) : std::nullopt;
  }
  if (question.kind || question.at) {
    const Entry* entry = closest(events, question);
    if (entry == nullptr) {
      throw std::invalid_argument(question.kind
                                      ? fmt::format("this run has no event of type '{}'", line(*question.kind))
                                      : std::string("this run has no event to explain"));
    }
    const Time over = entry->at + entry->duration.value_or(Duration{});
    if (question.at && (*question.at + kShift < entry->at || *question.at > over + kShift)) {
      throw std::invalid_argument(fmt::format("no symptom at {}; the nearest is at {}: {}",
                                              about(question.at->time_since_epoch()),
                                              about(entry->at.time_since_epoch()), entry->text));
    }
    return of_entry(*entry);
  }
  if (const std::optional<Limit> limit = failed_limit(scenario, run)) return of_limit(scenario, run, events, *limit);
  if (run.invariant) return of_violation(run, *run.invariant);
  const Entry* const severest = most_severe(events);
  if (severest != nullptr && measure::has_severity(severest->kind, Severity::kLoss)) return of_entry(*severest);
  if (run.measures.availability && !run.measures.availability->losses.empty())
    return of_possible_loss(scenario, run, events);
  const auto gave_up = [](const Entry& entry) { return entry.kind == measure::Kind::kRollIncomplete && !entry.open; };
  if (const auto roll = std::ranges::find_if(events, gave_up); roll != events.end()) return of_entry(*roll);
  if (run.verdict == Verdict::kInconclusive && run.expect.empty()) {
    return Effect{.quantity = Quantity::kInconclusive,
                  .text = "the run is inconclusive: " + run.detail,
                  .until = run.measures.end,
                  .size = 1};
  }
  const Entry* const outage = worst_outage(events);
  const Entry* const slow = slowest_clients(run.measures, events);
  // Slow clients also stall now and then.
  if (slow != nullptr && (outage == nullptr || outage->duration < slow->duration.value_or(Duration{}) / 10))
    return of_entry(*slow);
  if (outage != nullptr) return of_entry(*outage);
  const auto degraded = std::ranges::find(events, measure::Kind::kDegradedEnd, &Entry::kind);
  if (degraded != events.end() && (severest == nullptr || measure::has_severity(severest->kind, Severity::kChange))) {
    return of_entry(*degraded);
  }
  if (severest != nullptr) return of_entry(*severest);
  return {};
}

}  // namespace kraftsim::scenario
