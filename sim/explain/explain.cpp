// Runs the scenario, chooses the effect to explain and the candidate causes, and then drives the counterfactual runs
// and the conclusions.
#include "sim/explain/explain.hpp"

#include <algorithm>
#include <map>
#include <chrono>
#include <stdexcept>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "sim/explain/explain_candidates.hpp"
#include "sim/explain/explain_effect.hpp"
#include "sim/explain/explainer.hpp"
#include "sim/explain/places.hpp"
#include "sim/support/suggest.hpp"

namespace kraftsim::scenario {
namespace {

using measure::Entry;

constexpr Duration kAfter = std::chrono::seconds(8);    // and half its length: so much longer it may last elsewhere

}  // namespace

Explanation Explainer::explain(const Question& question) {
  result_.coordination = scenario_.coordination.front();
  result_.seed = options_.seed;
  RunOptions run_options;
  run_options.shuffle_ties = options_.shuffle_ties;
  run_options.keep_going = [this](std::uint64_t, Time) { return keep_going(); };
  result_.run = run(scenario_, result_.coordination, options_.seed, run_options);
  if (result_.interrupted) return std::move(result_);
  result_.faults = faults_of(result_.run);
  result_.effect = choose_effect(result_.run, question);
  if (!result_.effect) return std::move(result_);
  whenever_ =
      std::ranges::none_of(result_.faults, [&](const Settled& fault) { return may_cause(fault, *result_.effect); });
  shorten();
  choose_seeds();
  std::optional<RunResult> traced = look_closer();
  result_.tried = faults_to_try(result_.faults, *result_.effect, result_.run.measures.naming());
  const bool has_several_faults = result_.tried.size() > 1;
  const cluster::ClusterSpec& spec = scenario_.spec(result_.coordination);
  std::ranges::move(settings_to_try(document_, spec), std::back_inserter(result_.tried));
  add_supervision(document_, result_.run, result_.tried);
  add_fault_options(result_.faults, *result_.effect, result_.tried);
  test(result_.tried);
  for (Tried& tried : result_.tried) {
    if (matters(tried) && std::ranges::count(tried.pointers, kReleasePointer) > 0) name_tickets(tried);
  }
  const auto is_needed = [](const Tried& tried) { return tried.verdict == Tried::Verdict::kNeeded; };
  if (has_several_faults && std::ranges::none_of(result_.tried, is_needed)) find_what_is_enough();
  std::ranges::stable_sort(result_.tried, {}, [](const Tried& tried) { return std::pair(tried.verdict, -tried.cost); });
  result_.defaults = chain_settings_to_try(document_, spec, result_);
  test(result_.defaults);
  answer();
  if (traced && result_.effect->entry) tell(*std::move(traced));
  return std::move(result_);
}

bool Explainer::keep_going() {
  if (!result_.interrupted && options_.keep_going && !options_.keep_going()) result_.interrupted = true;
  return !result_.interrupted;
}

/// What comes long after the effect need not be run.
void Explainer::shorten() {
  if (result_.effect->what != Effect::What::kEntry) return;  // these see the whole run
  if (result_.faults.empty() || result_.effect->follows_rebalance) return;  // it may come much later
  const Entry& entry = *result_.effect->entry;
  const Time until = entry.at + entry.duration.value_or(Duration{}) * 3 / 2 + kAfter;
  duration_ = std::min(scenario_.duration, until.time_since_epoch());
  std::erase_if(result_.faults, [&](const Settled& fault) { return fault.fault.at >= Time(duration_); });
}

/// A controller with settings of its own matters most while it is active, so the reruns let it be active too.
void Explainer::choose_seeds() {
  constexpr std::uint64_t kMostAttempts = 20;  // per rerun
  result_.leading = distinguished_controller(document_, result_.run, *result_.effect);
  const Scenario scenario = calm(scenario_);
  std::uint64_t seed = options_.seed;
  for (std::uint64_t attempt = 0; result_.seeds.size() < options_.lucks; ++attempt) {
    ++seed;
    if (attempt == kMostAttempts * options_.lucks || !keep_going()) result_.leading.reset();
    if (result_.leading && first_controller(scenario, result_.coordination, seed, again()) != result_.leading)
      continue;
    result_.seeds.push_back(seed);
  }
}

Scenario Explainer::calm(const Scenario& scenario) const {
  Scenario calm = without_faults(scenario);
  calm.duration = std::min(scenario.duration, duration_);
  return calm;
}

Scenario Explainer::calm_with(const Tried& setting) const {
  return calm(read_text(text_of(with(document_, setting)), path_));
}

/// The run once more, for its trace and for who held which role when a fault struck.
std::optional<RunResult> Explainer::look_closer() {
  constexpr Duration kBefore = std::chrono::seconds(30);
  const auto& entry = result_.effect->entry;
  const Time from = entry ? std::max(Time{}, entry->at - kBefore) : Time(scenario_.duration);
  const Time until = entry ? entry->at + entry->duration.value_or(Duration{}) + Duration(2) : from;
  const bool may_come_later = result_.effect->what == Effect::What::kPromise;  // once the faults are over
  return look_again(scenario_, result_.coordination, options_.seed, result_.faults, from,
                    may_come_later ? until : std::min(until, Time(scenario_.duration)), again());
}

measure::Kind kind_named(const std::string& name) {
  using enum measure::Kind;
  // Standard terms for the kinds whose released names are not.
  const std::map<measure::Kind, std::string> aliases{{kGaveUp, "leader_resigned"},
                                                     {kWritingStood, "producers_stalled"},
                                                     {kReadingStood, "consumers_stalled"},
                                                     {kChangesStood, "metadata_writes_unavailable"},
                                                     {kChangesHung, "metadata_operations_stalled"},
                                                     {kMove, "migration_step"},
                                                     {kMoveState, "migration_state"},
                                                     {kMoveStood, "migration_stalled"},
                                                     {kMoveStuck, "zookeeper_writes_failed"},
                                                     {kMoveEnded, "migration_finalised_early"},
                                                     {kNeverStruck, "fault_not_injected"}};
  std::vector<std::string> names;
  for (int i = 0; i < measure::kKinds; ++i) {
    const auto kind = static_cast<measure::Kind>(i);
    names.push_back(aliases.contains(kind) ? aliases.at(kind) : line(kind));
    if (names.back() == name || line(kind) == name) return kind;
  }
  const std::string meant = nearest(name, names);
  throw std::invalid_argument(fmt::format("unknown event type '{}'{}; expected one of: {}", name,
                                          meant.empty() ? "" : " (did you mean " + meant + "?)",
                                          fmt::join(names, ", ")));
}

std::string line(Tried::Verdict verdict) {
  switch (verdict) {
    case Tried::Verdict::kNeeded: return "needed";
    case Tried::Verdict::kEnough: return "enough alone, as others were";
    case Tried::Verdict::kTogether: return "enough together";
    case Tried::Verdict::kAdds: return "adds to it";
    case Tried::Verdict::kReduces: return "the change makes it worse";
    case Tried::Verdict::kIrrelevant: return "makes no difference";
    case Tried::Verdict::kUnknown: return "unknown";
  }
  return {};
}

Explanation explain(const Document& document, const std::string& path, const Question& question,
                    const ExplainOptions& options) {
  return Explainer(document, path, options).explain(question);
}

}  // namespace kraftsim::scenario
