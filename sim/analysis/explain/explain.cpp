// Runs the scenario, chooses the effect to explain and the candidate causes, and then drives the counterfactual runs
// and the conclusions.
#include "sim/analysis/explain/explain.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <cmath>
#include <ranges>
#include <stdexcept>
#include <utility>

#include "sim/analysis/explain/detail/explain_candidates.hpp"
#include "sim/analysis/explain/detail/explainer.hpp"
#include "sim/analysis/explain/detail/stepping.hpp"
#include "sim/analysis/explain/places.hpp"
#include "sim/support/stats/paired.hpp"

namespace kraftsim::scenario {
namespace {

/// The part of kReportError that the jumps of the probability get. The candidates share the rest equally.
constexpr double kErrorOfJumps = 0.01;

/// A verdict belongs to the scenario's duration, and a liveness check begins at its end.
Duration horizon_of(const Scenario& scenario, const Effect& effect) {
  constexpr int kMostExtension = 4;
  if (effect.is_verdict() || effect.is_too_low() || scenario.liveness) return scenario.duration;
  return std::max<Duration>(kMostExtension * scenario.duration, std::chrono::minutes(2));
}

/// A fault that seems to have no effect can be hidden by another one, unless some fault is necessary.
bool may_have_redundant_faults(const std::vector<Tried>& tried) {
  auto faults = std::views::filter(tried, [](const Tried& each) { return each.what == Tried::What::kFault; });
  return std::ranges::distance(faults) > 1 && !std::ranges::all_of(faults, &Tried::is_cause) &&
         std::ranges::count(faults, Tried::Verdict::kNeeded, &Tried::verdict) == 0;
}

/// The combination includes the change of another candidate, which alone does as much.
bool adds_nothing(const Tried& combination, const std::vector<Tried>& singles) {
  return std::ranges::any_of(singles, [&](const Tried& single) {
    const auto is_included = [&](const Change& change) { return std::ranges::count(combination.changes, change) > 0; };
    return single.changes.size() < combination.changes.size() && std::ranges::all_of(single.changes, is_included) &&
           single.is_cause() && single.mean - combination.mean <= kEffectSize * single.unchanged_mean;
  });
}

}  // namespace

void Explainer::explain() {
  effect_.horizon = horizon_of(scenario_, effect_);
  const Measurement size = measure_effect(effect_, scenario_, result_.run);
  effect_.full_size = size.value;
  if (size.is_growing && effect_.horizon > scenario_.duration) {
    Series original{.scenario = &scenario_, .is_original = true};
    reruns_.extend({{.series = &original, .size = 1}});
    for (const Rerun& extended : original.reruns) {
      effect_.full_size = extended.value;
      effect_.is_permanent = effect_.open && extended.reaches_horizon;
    }
  }

  const cluster::ClusterSpec& spec = scenario_.spec(result_.coordination);
  std::vector<Tried>& tried = result_.tried;
  const std::size_t faults = tried.size();
  add_operations(document_, result_.run.measures, effect_, tried);
  std::ranges::move(settings_to_try(document_, spec), std::back_inserter(tried));
  add_supervision(document_, result_.run, tried);
  add_declared_options(document_, scenario_, result_, effect_, tried);
  result_.defaults = chain_settings_to_try(document_, spec, result_, effect_);
  add_rack_spreads(document_, scenario_, effect_, result_.defaults);
  if (effect_.limit && has_enough_seeds()) add_unrecorded_settings(*effect_.limit);
  work_before_tests_ = reruns_.work();
  std::vector<Tried*> candidates;
  for (std::vector<Tried>* const list : {&tried, &result_.defaults}) {
    std::erase_if(*list, [&](const Tried& each) { return !variant(each); });
    for (Tried& each : *list) candidates.push_back(&each);
  }
  const bool tries_release = is_changed(tried, kReleasePointer);
  const std::vector<Tried> tickets = tries_release ? tickets_to_try(document_, spec) : std::vector<Tried>();
  const std::size_t searches =
      effect_.limit ? static_cast<std::size_t>(std::ranges::count(candidates, Tried::What::kSetting, &Tried::what)) : 0;
  const std::size_t most_tests = candidates.size() + tickets.size() + searches + (faults > 1 ? 2 * faults + 1 : 0);
  error_per_test_ = (kReportError - kErrorOfJumps) / static_cast<double>(std::max<std::size_t>(1, most_tests));

  result_.pins = pinned_times(document_, result_.faults, effect_);
  if (!result_.pins.empty()) {
    pinned_seeds_.scenario =
        &pinned_scenario_.emplace(read_text(text_of(with(document_, result_.pins)), scenario_.path));
    reruns_.extend({{.series = &unchanged({}), .size = options_.lucks.value_or(measure::kLeastPairs)}});
  }
  is_rare_ = is_rare();
  test(candidates, error_per_test_);
  for (Tried& each : tried) {
    if (each.is_cause() && each.changes.front().pointer == kReleasePointer) name_tickets(each, tickets);
  }
  std::erase_if(result_.defaults, [&](const Tried& each) { return adds_nothing(each, tried); });
  if (!is_rare_ && may_have_redundant_faults(tried)) find_what_is_enough();
  if (effect_.limit && has_enough_seeds()) search_fixes(*effect_.limit);
  for (std::vector<Tried>* const list : {&tried, &result_.defaults}) {
    std::ranges::stable_sort(*list, {}, [](const Tried& each) {
      return std::pair(each.verdict, each.is_cause() ? -std::abs(each.mean - each.unchanged_mean) : 0);
    });
  }
  note_risks();
  judge_luck();
  result_.steps = chain(result_, effect_);
  // Each fork on an external engine replays the run, which is too slow for a default.
  if (can_reseed() && (options_.forks || !uses_external_engine(spec))) {
    result_.probability =
        probability_over_time(effect_, result_.steps, unchanged({}), options_.forks, kErrorOfJumps, reruns_);
  }
  answer();
  result_.interrupted = result_.interrupted || reruns_.is_interrupted();
  if (!result_.interrupted) unless_interrupted(options_.keep_going, [this] { number_steps(); });
}

bool Explainer::can_reseed() const {
  return !options_.has_custom_engine || !uses_external_engine(scenario_.spec(result_.coordination));
}

/// Repeats the run with a trace of the instants of the steps. Each gets the event of one of its nodes, or else any.
void Explainer::number_steps() {
  Run run(scenario_, result_.coordination, options_.seed, {.shuffle_ties = options_.shuffle_ties, .keep_going = {}});
  std::vector<engine::TraceEntry> instant;
  std::optional<Time> traced;
  for (Step& step : result_.steps) {
    if (step.at > Time{} && step.at != traced) {
      if (!run_before(run, step.at, options_.keep_going)) return;
      run.trace();
      if (!run_before(run, step.at + Duration(1), options_.keep_going)) return;
      instant = run.take_trace();
      traced = step.at;
    }
    const auto own = std::ranges::find_first_of(instant, step.nodes, {}, &engine::TraceEntry::node);
    if (!instant.empty()) step.event = (own != instant.end() ? *own : instant.front()).event;
  }
}

std::uint64_t ExplainOptions::other_seed(std::uint64_t number) const {
  if (!seeds) return seed + 1 + number;
  return number < seeds->count() ? seeds->at(number) : std::max(seed, seeds->last) + 1 + number - seeds->count();
}

std::string line(Tried::Verdict verdict) {
  switch (verdict) {
    case Tried::Verdict::kNeeded: return "necessary";
    case Tried::Verdict::kEnough: return "sufficient_alone";
    case Tried::Verdict::kTogether: return "jointly_sufficient";
    case Tried::Verdict::kAdds: return "contributes";
    case Tried::Verdict::kReduces: return "worse";
    case Tried::Verdict::kSlight: return "small_effect";
    case Tried::Verdict::kIrrelevant: return "no_effect";
    case Tried::Verdict::kUnknown: return "unknown";
  }
  return {};
}

Explanation explain(const Document& document, const std::string& path, const Question& question,
                    const ExplainOptions& options) {
  if (options.lucks > 0 && options.lucks < kFewestRecurrences) {
    throw std::invalid_argument(fmt::format("reruns: expected 0 or at least {}, because fewer decide nothing, got {}",
                                            kFewestRecurrences, *options.lucks));
  }
  const Scenario scenario = read_text(text_of(document), path);
  Explanation result;
  result.coordination = scenario.coordination.front();
  result.seed = options.seed;
  result.seeds = options.seeds;
  const auto keep_going = [&](std::uint64_t, Time) {
    result.interrupted = result.interrupted || (options.keep_going && !options.keep_going());
    return !result.interrupted;
  };
  result.run = run(scenario, result.coordination, options.seed,
                   {.shuffle_ties = options.shuffle_ties, .keep_going = keep_going});
  if (result.interrupted) return result;
  result.faults = faults_of(result.run);
  result.effect = choose_effect(scenario, result.run, question);
  const auto tell = [&] {
    if (result.effect && options.on_provisional) options.on_provisional(result);
  };
  if (result.effect) {
    result.tried = faults_to_try(document, scenario, result, *result.effect);
    result.steps = chain(result, *result.effect);
  }
  tell();
  if (result.run.measures.ends_degraded()) {
    result.repairs = find_repairs(document, scenario, result.run, options);
    result.interrupted = options.keep_going && !options.keep_going();
    tell();
  }
  if (result.effect) Explainer(document, scenario, options, result, *result.effect).explain();
  return result;
}

}  // namespace kraftsim::scenario
