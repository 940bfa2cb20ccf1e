// Puts the verdicts into words: the causes, what timing added, and the answer in one sentence.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cmath>

#include "sim/analysis/explain/detail/explainer.hpp"
#include "sim/analysis/explain/detail/finding.hpp"
#include "sim/observe/measure/catalogue/events.hpp"

namespace kraftsim::scenario {

/// It describes the unchanged reruns, and makes no statistical claim.
void Explainer::judge_luck() {
  const std::vector<Rerun>& seeds = baseline({}).reruns;
  Luck& luck = result_.luck;
  std::vector<Rerun> unsplit;
  for (const Rerun& rerun : seeds) {
    luck.most = std::max(luck.most, rerun.value);
    if (effect_.limit ? rerun.outcome == Limit::Outcome::kFails : effect_.is_as_severe(rerun.value)) ++luck.as_much;
    if (rerun.split_votes == 0) unsplit.push_back(rerun);
  }
  luck.runs = seeds.size();
  luck.still = recurrences(effect_, seeds);
  luck.usual = median_value(seeds);
  luck.mean = mean_value(seeds);
  luck.splits = seeds.size() - unsplit.size();
  if (luck.runs < kFewestRecurrences || effect_.is_binary() || effect_.is_too_low() ||
      std::ranges::any_of(seeds, &Rerun::open))
    return;
  // A split vote delays only a failover, and whatever waits for it.
  const bool of_failover = effect_.entry && !measure::depends_on_partitions(effect_.subject) && effect_.is_time;
  if (of_failover && !unsplit.empty()) luck.split_votes = measure_effect(effect_, scenario_, result_.run).split_votes;
  const bool is_unusual = 5 * luck.as_much <= luck.runs;
  const std::int64_t added = effect_.full_size - (luck.split_votes > 0 ? median_value(unsplit) : luck.usual);
  if ((is_unusual || luck.split_votes > 0) && 5 * added >= effect_.full_size) luck.cost = added;
}

std::string Explainer::amount(double size) const {
  if (effect_.is_binary()) return fmt::format("{:.0f} percentage points", 100 * size);
  if (effect_.is_time) return measure::about(Duration(std::llround(size)));
  return size < 10 ? fmt::format("{:.2g}", size) : measure::grouped(std::llround(size));
}

std::string Explainer::timing_text() const {
  const Luck& luck = result_.luck;
  const measure::Proportion severe = result_.probability.points.empty()
                                         ? measure::Proportion{.hits = luck.as_much, .trials = luck.runs}
                                         : result_.probability.points.front().severe;
  std::string splits;
  if (luck.split_votes > 0)
    splits = luck.split_votes == 1 ? "a split vote; " : fmt::format("{} split votes; ", luck.split_votes);
  return fmt::format("timing adds {}: {}{} with {} of {} other seeds", amount(static_cast<double>(luck.cost)), splits,
                     effect_.limit ? "the expectation fails" : "the symptom is this severe",
                     measure::grouped(static_cast<std::int64_t>(severe.hits)),
                     measure::grouped(static_cast<std::int64_t>(severe.trials)));
}

void Explainer::answer() {
  using enum Tried::Verdict;
  const auto add = [&](const std::string& part) { result_.causes.push_back(part); };
  const Luck& luck = result_.luck;
  const auto gain = [&](const Tried& tried) { return amount(std::abs(tried.unchanged_mean - tried.mean)); };
  // A difference is measured with other seeds, where the symptom can be larger than in this run.
  const auto basis = [&](const Tried& tried) {
    if (effect_.is_binary() || tried.unchanged_mean - tried.mean < static_cast<double>(effect_.size))
      return std::string();
    return fmt::format("; it averages {} with other seeds", amount(tried.unchanged_mean));
  };
  std::vector<std::string> together;
  for (const Tried& tried : result_.tried) {
    const std::string what = tried.faults.size() == 1 ? words(result_.faults[tried.faults.front()],
                                                              result_.run.measures.naming(), /*brief=*/true)
                                                      : tried.text;
    if (tried.verdict == kNeeded) add(what);
    if (tried.verdict == kEnough) add(what + " (sufficient alone, like other faults in this run)");
    if (tried.verdict == kTogether) together.push_back(what);
    if (tried.verdict == kAdds)
      add(fmt::format("{} ({} {}{})", what, effect_.is_too_low() ? "subtracts" : "adds", gain(tried), basis(tried)));
  }
  const bool has_redundant = std::ranges::any_of(result_.tried, [](const Tried& each) { return each.enough_runs > 0; });
  for (const Tried& tried : result_.tried) {
    if (has_redundant || tried.verdict != kIrrelevant || tried.faults.empty()) continue;
    if (!is_recorded_cause(result_.faults[tried.faults.front()], effect_)) continue;
    if (effect_.is_event() && effect_.entry->at == Time{} && tried.begins > Time{}) continue;  // it precedes all faults
    add(tried.text + " (a recorded cause, but without it the symptom arises in another way)");
  }
  if (!together.empty()) add(fmt::format("{} (sufficient only in combination)", fmt::join(together, ", and ")));
  for (const Tried& setting : result_.defaults) {
    if (!setting.is_cause()) continue;
    const Document& value = setting.changes.front().value;
    const bool is_one_value = value == setting.changes.back().value;
    const std::string text = !is_one_value
                                 ? "with " + setting.changed
                                 : "if set to " + (value.is_string() ? value.get<std::string>() : value.dump());
    const char* const less = effect_.is_too_low()  ? "longer"
                             : effect_.is_time     ? "shorter"
                             : effect_.is_binary() ? "less likely"
                                                   : "fewer";
    add(setting.mean == 0 ? fmt::format("{} (no symptom {})", setting.text, text)
                          : fmt::format("{} ({} {} {}{})", setting.text, gain(setting), less, text, basis(setting)));
  }
  // A symptom that arises at any time, without a fault, is not due to the timing of this seed if a setting causes it.
  const bool is_spontaneous = std::ranges::count(result_.tried, Tried::What::kFault, &Tried::what) == 0;
  if (luck.cost > 0 && (!is_spontaneous || std::ranges::count(result_.tried, kNeeded, &Tried::verdict) == 0)) {
    add(timing_text());
  }
  result_.answer = fmt::format("{}", fmt::join(result_.causes, "; "));
  if (!result_.answer.empty()) return;
  const measure::Entry* const origin = effect_.entry ? &origin_of(result_.run.measures, *effect_.entry) : nullptr;
  const auto unknown = std::ranges::count(result_.tried, kUnknown, &Tried::verdict) +
                       std::ranges::count(result_.defaults, kUnknown, &Tried::verdict);
  if (luck.runs < kFewestRecurrences) {
    result_.doubt = fmt::format("too few reruns ({}; at least {} are needed)", luck.runs, kFewestRecurrences);
  } else if (origin != nullptr && origin->kind == measure::Kind::kMove) {
    result_.doubt = "it follows from a migration step: " + origin->text;
  } else if (is_rare_) {
    result_.doubt = fmt::format("the symptom recurs too rarely ({} of {} reruns)", luck.still, luck.runs);
  } else if (unknown > 0) {
    result_.doubt = fmt::format("the reruns leave {} of the candidates undecided", unknown);
  } else if (effect_.quantity == Effect::Quantity::kViolation) {
    result_.doubt =
        fmt::format("the violation recurs in {} of {} reruns, and no single change prevents it", luck.still, luck.runs);
  }
}

}  // namespace kraftsim::scenario
