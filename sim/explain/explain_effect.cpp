// Entries are compared by the interval that they cover, whether the narrative reports them at its start or its end.
#include "sim/explain/explain_effect.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <stdexcept>
#include <tuple>
#include <utility>

#include "sim/measure/metrics.hpp"

namespace kraftsim::scenario {
namespace {

using measure::about;
using measure::Entry;

/// What was not to be had, the root of the others first where two lasted equally long.
constexpr std::array kOutages{measure::Kind::kMoveEnded,          measure::Kind::kMoveStuck,
                              measure::Kind::kMoveStood,          measure::Kind::kControllerLost,
                              measure::Kind::kPartitionsUnserved, measure::Kind::kWritingStood,
                              measure::Kind::kReadingStood,       measure::Kind::kChangesStood};
constexpr int kOfMove = 3;  // of these the first, which keep a move to KRaft from going on
constexpr std::array kOthers{
    measure::Kind::kMetadataLost,    measure::Kind::kRecordsLost,        measure::Kind::kVoterBehind,
    measure::Kind::kIncompatibleNode,
    measure::Kind::kCrashLoop,       measure::Kind::kStartLimitReached,  measure::Kind::kProbeFailed,
    measure::Kind::kSessionsExpired, measure::Kind::kBrokersFenced,      measure::Kind::kProcessEnded,
    measure::Kind::kChangesHung,     measure::Kind::kRegistrationFailed, measure::Kind::kUncleanElection,
    measure::Kind::kController,      measure::Kind::kEnsembleLeader,     measure::Kind::kIsrShrunk};

int rank(measure::Kind kind) {
  const auto outage = std::ranges::find(kOutages, kind);
  if (outage != kOutages.end()) return static_cast<int>(outage - kOutages.begin());
  const auto other = std::ranges::find(kOthers, kind);
  if (other == kOthers.end()) return -1;  // the faults themselves, and what merely ends something
  return static_cast<int>(kOutages.size() + static_cast<std::size_t>(other - kOthers.begin()));
}

/// With each entry at the time when it began.
std::vector<Entry> by_start(std::vector<Entry> events) {
  for (Entry& entry : events) entry.at = start_of(entry);
  return events;
}

bool follows_rebalance(const Entry& entry, const std::vector<Entry>& events) {
  return entry.kind == measure::Kind::kPreferredElection ||
         (entry.cause && events[*entry.cause].kind == measure::Kind::kPreferredElection);
}

Effect effect_of(const Entry& entry, const std::vector<Entry>& events) {
  const bool is_time = entry.duration > Duration{};
  Effect effect{.what = Effect::What::kEntry,
                .text = entry.text,
                .entry = entry,
                .size = is_time ? entry.duration->count() : 1,
                .is_time = is_time,
                .open = entry.open,
                .follows_rebalance = follows_rebalance(entry, events)};
  for (const Entry& other : events) {
    if (other.kind != entry.kind || other.client != entry.client) continue;
    if (other.at != entry.at || other.open != entry.open) effect.others.push_back(other);
  }
  return effect;
}

bool overlap(const Entry& one, const Entry& other) {
  return one.at <= end_of(other) + kShift && other.at <= end_of(one) + kShift;
}

/// A rerun numbers its faults differently, but injects them at the same times.
std::vector<Time> fault_times(const RunResult& run, const Entry& entry) {
  std::vector<Time> times;
  for (const std::size_t fault : entry.faults) times.push_back(run.measures.faults[fault].at);
  return times;
}

/// The number of the migration step that initiated the entry, and the kind of its direct cause. Steps come at different
/// times with each seed, but in the same order.
std::optional<std::pair<std::size_t, measure::Kind>> migration_step(const RunResult& run, const Entry& entry) {
  const Entry& origin = origin_of(run.measures, entry);
  if (!entry.cause || origin.kind != measure::Kind::kMove || !origin.planned) return std::nullopt;
  return std::pair(*origin.planned, run.measures.events[*entry.cause].kind);
}

/// The entry of the original run that a rerun's entry repeats: one with a common cause, and then the nearest.
const Entry& counterpart(const RunResult& run, const Entry& entry, const Explanation& original) {
  const std::vector<Time> causes = fault_times(run, entry);
  const auto step = migration_step(run, entry);
  const auto distance = [&](const Entry& other) {
    const bool is_related = step ? step == migration_step(original.run, other)
                                 : overlap(entry, other) && intersect(causes, fault_times(original.run, other));
    const Duration away = std::chrono::abs(entry.at - other.at);
    return std::tuple(!is_related, std::max(away, kShift), entry.open != other.open, away);
  };
  const Entry* nearest = &*original.effect->entry;
  for (const Entry& other : original.effect->others) {
    if (distance(other) < distance(*nearest)) nearest = &other;
  }
  return *nearest;
}

/// The effect as an entry, where the narrative has none.
Entry as_entry(Time at, std::optional<Duration> duration, std::string text, std::vector<std::size_t> faults = {}) {
  return {.at = at,
          .kind = measure::Kind::kFaultOver,
          .text = std::move(text),
          .duration = duration,
          .faults = std::move(faults)};
}

std::int64_t records_lost(const std::vector<Entry>& events) {
  std::int64_t total = 0;
  for (const Entry& entry : events) {
    if (entry.kind == measure::Kind::kRecordsLost) total += entry.count.value_or(0);
  }
  return total;
}

/// The default effect, which is among the events that the timeline shows.
const Entry* worst(const std::vector<Entry>& events) {
  const Entry* found = nullptr;
  const auto length = [](const Entry& entry) { return entry.duration.value_or(Duration{}); };
  for (const Entry& entry : events) {
    if (!entry.visibility.is_shown() || std::ranges::find(kOutages, entry.kind) == kOutages.end()) continue;
    // What follows from something else lasts a little longer than that.
    const Duration margin = found != nullptr ? length(*found) / 5 : Duration{};
    const bool comes_first = found != nullptr && rank(entry.kind) < rank(found->kind);
    if (found == nullptr || length(entry) + (comes_first ? margin : -margin) > length(*found)) found = &entry;
  }
  if (found != nullptr) return found;
  for (const Entry& entry : events) {
    if (!entry.visibility.is_shown()) continue;
    if (rank(entry.kind) >= 0 && (found == nullptr || rank(entry.kind) < rank(found->kind))) found = &entry;
  }
  return found;
}

/// Who asks about a move means why it did not go on, if it did not.
bool is_asked_for(const Entry& entry, measure::Kind kind) {
  return entry.kind == kind || (kind == measure::Kind::kMove && rank(entry.kind) >= 0 && rank(entry.kind) < kOfMove);
}

/// What was going on at that time; failing that, what began next to it.
const Entry* closest(const std::vector<Entry>& events, const Question& question) {
  const Entry* found = nullptr;
  Duration found_away{};
  for (const Entry& entry : events) {
    const bool is_default = rank(entry.kind) >= 0 && entry.visibility.is_shown();
    if (question.kind ? !is_asked_for(entry, *question.kind) : !is_default) continue;
    const Time at = question.at.value_or(entry.at);
    const Time over = end_of(entry);
    const Duration away = at < entry.at ? entry.at - at : at > over ? at - over : Duration{};
    const bool longer = found != nullptr && away == found_away &&
                        entry.duration.value_or(Duration{}) > found->duration.value_or(Duration{});
    if (found != nullptr && away >= found_away && !longer) continue;
    found = &entry;
    found_away = away;
  }
  return found;
}

}  // namespace

std::optional<Effect> choose_effect(const RunResult& run, const Question& question) {
  if (question.metric) {
    const measure::Metric* metric = measure::find_metric(*question.metric);
    if (metric == nullptr)
      throw std::invalid_argument(fmt::format("unknown metric '{}'; see 'kraftsim list metrics'", *question.metric));
    const measure::Censored samples(metric->observed(run.measures));
    if (!samples.max()) throw std::invalid_argument(fmt::format("this run has no sample of '{}'", *question.metric));
    const bool is_time = metric->unit == measure::Unit::kNanoseconds;
    const measure::Sample largest = *samples.max();
    const std::string size = (largest.open ? "at least " : "") +
                             (is_time ? about(Duration(largest.value)) : measure::grouped(largest.value));
    Effect effect{.what = Effect::What::kMetric,
                  .text = fmt::format("{} is {} ({})", metric->name, size, metric->what),
                  .name = *question.metric,
                  .size = largest.value,
                  .is_time = is_time,
                  .open = largest.open};
    if (metric->per == "failover") {
      for (std::size_t i = 0; i < run.measures.failovers.size(); ++i) {
        const measure::Failover& failover = run.measures.failovers[i];
        if (const auto sample = metric->sample(run.measures, i); !sample || sample->value != effect.size) continue;
        const Duration length = failover.at(cluster::Phase::kActive).value_or(run.measures.end - failover.fault_at);
        effect.entry = as_entry(failover.fault_at, length, effect.text, failover.faults);
      }
      for (const measure::Failover& other : run.measures.failovers) {
        if (other.fault_at != effect.entry->at) effect.others.push_back({.at = other.fault_at});
      }
    }
    return effect;
  }
  const std::vector<Entry> events = by_start(run.measures.events);
  if (question.kind || question.at) {
    const Entry* entry = closest(events, question);
    if (entry == nullptr) {
      throw std::invalid_argument(question.kind
                                      ? fmt::format("this run has no event of type '{}'", line(*question.kind))
                                      : std::string("this run has no event to explain"));
    }
    const Time over = entry->at + entry->duration.value_or(Duration{});
    if (question.at && (*question.at + kShift < entry->at || *question.at > over + kShift)) {
      throw std::invalid_argument(
          fmt::format("no symptom at {}; the nearest is at {}: {}",
                      about(question.at->time_since_epoch()), about(entry->at.time_since_epoch()), entry->text));
    }
    return effect_of(*entry, events);
  }
  if (run.invariant) {
    Effect effect{.what = Effect::What::kPromise,
                  .text = *run.invariant + ": " + run.detail,
                  .entry = as_entry(run.violated_at, {}, *run.invariant + " is violated"),
                  .name = *run.invariant,
                  .size = 1};
    const auto missed = std::ranges::find(run.expect, std::optional(false), &ExpectationResult::held);
    if (*run.invariant == "Expectation" && missed != run.expect.end()) {
      effect.text = "an expectation failed: " + run.detail;
      effect.entry->text = "an expectation failed";
      effect.expectation = static_cast<std::size_t>(missed - run.expect.begin());
    }
    return effect;
  }
  for (const measure::Kind loss : {measure::Kind::kMetadataLost, measure::Kind::kRecordsLost}) {
    const auto lost = std::ranges::find(events, loss, &Entry::kind);
    if (lost == events.end()) continue;
    Effect effect = effect_of(*lost, events);
    if (loss == measure::Kind::kRecordsLost && !effect.others.empty()) {
      effect.text += fmt::format("; the run loses {} in total", measure::grouped(records_lost(events)));
    }
    return effect;
  }
  const auto gave_up = [](const Entry& entry) { return entry.kind == measure::Kind::kRollIncomplete && !entry.open; };
  if (const auto roll = std::ranges::find_if(events, gave_up); roll != events.end()) return effect_of(*roll, events);
  if (run.verdict == Verdict::kInconclusive && run.expect.empty()) {
    return Effect{.what = Effect::What::kPromise, .text = "the run is inconclusive: " + run.detail, .size = 1};
  }
  if (const Entry* entry = worst(events)) return effect_of(*entry, events);
  return {};
}

std::int64_t size_in(const RunResult& run, const Explanation& original, const Parts& parts, bool whenever,
                     bool may_move) {
  const Effect& effect = *original.effect;
  if (effect.what == Effect::What::kPromise) {
    if (effect.name.empty()) return run.verdict == Verdict::kInconclusive ? 1 : 0;
    if (!effect.expectation) return run.invariant == effect.name ? 1 : 0;
    return *effect.expectation < run.expect.size() && run.expect[*effect.expectation].held == false ? 1 : 0;
  }
  if (effect.what == Effect::What::kMetric) {
    const measure::Metric& metric = *measure::find_metric(effect.name);
    if (!effect.entry) return measure::Censored(metric.observed(run.measures)).lower_bounds().max().value_or(0);
    std::int64_t size = 0;  // of the same failover
    for (std::size_t i = 0; i < run.measures.failovers.size(); ++i) {
      const Time at = run.measures.failovers[i].fault_at;
      if (std::chrono::abs(at - effect.entry->at) > kShift) continue;
      if (&counterpart(run, {.at = at}, original) != &*effect.entry) continue;
      size = std::max(size, metric.sample(run.measures, i).value_or(measure::Sample{}).value);
    }
    return size;
  }
  const Entry& wanted = *effect.entry;
  std::vector<Entry> alike = by_start(run.measures.events);
  std::erase_if(alike, [&](const Entry& entry) { return entry.kind != wanted.kind || entry.client != wanted.client; });
  const bool of_any_node = whenever || effect.is_time || wanted.nodes.empty() ||
                           wanted.kind == measure::Kind::kController || wanted.kind == measure::Kind::kEnsembleLeader;
  const bool at_any_time = whenever || effect.follows_rebalance || wanted.kind == measure::Kind::kRollIncomplete;
  std::int64_t size = 0;
  std::int64_t moved = 0;
  for (const Entry& entry : alike) {
    if (effect.follows_rebalance && !follows_rebalance(entry, run.measures.events)) continue;
    const std::int64_t whole = effect.is_time ? entry.duration.value_or(Duration{}).count() : 1;
    const bool is_ordered = !whenever || run.coordination == Coordination::kMigration;
    const Entry& repeated = is_ordered ? counterpart(run, entry, original) : wanted;
    const auto is_about = [&](cluster::NodeId node) { return std::ranges::count(entry.nodes, parts.of(node)) > 0; };
    if (&repeated == &wanted) {
      const bool is_in_place =
          (at_any_time || overlap(entry, wanted)) && (of_any_node || std::ranges::any_of(wanted.nodes, is_about));
      if (is_in_place) size = std::max(size, whole);
    } else if (effect.is_time && overlap(entry, wanted) && end_of(entry) > end_of(repeated) + kShift &&
               intersect(fault_times(run, entry), fault_times(original.run, wanted))) {
      // The rerun reports the other outage and the effect as one entry.
      size = std::max<std::int64_t>(size, (end_of(entry) - std::max(entry.at, wanted.at)).count());
    }
    if (&repeated == &wanted || (!whenever && !overlap(entry, repeated))) moved = std::max(moved, whole);
  }
  return size == 0 && may_move && alike.size() > effect.others.size() ? moved : size;
}

}  // namespace kraftsim::scenario
