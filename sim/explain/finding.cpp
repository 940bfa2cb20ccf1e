// A claim about a fraction of the effect is the same paired test, with the unchanged values scaled by that fraction.
#include "sim/explain/finding.hpp"

#include <algorithm>
#include <cmath>
#include <functional>
#include <utility>

#include "core/base/check.hpp"
#include "sim/stats/paired.hpp"

namespace kraftsim::scenario {
namespace finding {
namespace {

using measure::Finding;
using measure::Judged;

constexpr std::uint32_t kMedian = 500'000;

/// A limit that both runs of a pair share restricts the quantity instead: to the time up to the horizon, or to the part
/// of the effect that is modelled.
bool is_lower_bound(const Rerun& rerun, const Rerun& other) {
  return (rerun.open && !(rerun.reaches_horizon && other.reaches_horizon)) ||
         (!rerun.model_gap.empty() && rerun.model_gap != other.model_gap);
}

bool has_lower_bounds(std::span<const Rerun> reruns, std::span<const Rerun> others) {
  return !std::ranges::equal(reruns, others, std::not_fn(is_lower_bound));
}

bool has_lower_bounds(const Evidence& evidence) {
  return has_lower_bounds(evidence.unchanged, evidence.changed) ||
         has_lower_bounds(evidence.changed, evidence.unchanged);
}

/// An undecided rerun of a binary effect is `undecided_changed` with the change, and the opposite without it.
measure::Pairs pairs_of(const Effect& effect, const Evidence& evidence, double scale, double undecided_changed) {
  const auto value_of = [&](const Rerun& rerun, const Rerun& other, double undecided, double factor) {
    const bool is_open = is_lower_bound(rerun, other);
    if (is_open && effect.is_binary()) return measure::RunValue{.mean = factor * undecided, .open = false};
    return measure::RunValue{.mean = factor * static_cast<double>(rerun.value), .open = is_open};
  };
  measure::Pairs pairs;
  for (std::size_t i = 0; i < evidence.changed.size(); ++i) {
    pairs.add(value_of(evidence.unchanged[i], evidence.changed[i], 1 - undecided_changed, scale),
              value_of(evidence.changed[i], evidence.unchanged[i], undecided_changed, 1));
  }
  return pairs;
}

/// A finding about a binary effect must hold for both outcomes of the undecided reruns.
Judged compare(const Effect& effect, const Evidence& evidence, double scale, double matters) {
  Judged judged = judge_one(pairs_of(effect, evidence, scale, 1), evidence.looks, matters, evidence.error);
  if (!effect.is_binary() || !has_lower_bounds(evidence)) return judged;
  const Judged best = judge_one(pairs_of(effect, evidence, scale, 0), evidence.looks, matters, evidence.error);
  if (best.finding != judged.finding) judged.finding = Finding::kOpen;
  if (judged.difference && best.difference) judged.difference->low = best.difference->low;
  return judged;
}

void summarise(const Effect& effect, const Evidence& evidence, Tried& tried) {
  std::vector<std::int64_t> costs;
  for (std::size_t i = 0; i < evidence.changed.size(); ++i) {
    tried.has_model_gaps = tried.has_model_gaps || !evidence.changed[i].model_gap.empty();
    tried.reaches_horizon = tried.reaches_horizon || evidence.changed[i].reaches_horizon;
    costs.push_back(evidence.unchanged[i].value - evidence.changed[i].value);
    tried.longest_rerun = std::max({tried.longest_rerun, evidence.changed[i].duration, evidence.unchanged[i].duration});
  }
  tried.runs = evidence.changed.size();
  tried.still = recurrences(effect, evidence.changed);
  tried.usual = median_value(evidence.changed);
  tried.cost = measure::select_quantile(std::move(costs), kMedian).value_or(0);
  tried.mean = mean_value(evidence.changed);
  tried.unchanged_mean = mean_value(evidence.unchanged);
}

/// More reruns do not remove a lower bound. They help only toward a finding that holds in spite of it.
bool can_overcome_lower_bounds(const Effect& effect, const Evidence& evidence, bool is_lower) {
  if (!effect.is_binary()) {
    return is_lower ? !has_lower_bounds(evidence.changed, evidence.unchanged)
                    : !has_lower_bounds(evidence.unchanged, evidence.changed);
  }
  const measure::Pairs worst = pairs_of(effect, evidence, 1, is_lower ? 1 : 0);
  const auto changed = std::ranges::count(worst.design, 1.0);
  const auto unchanged = std::ranges::count(worst.baseline, 1.0);
  return is_lower ? changed < unchanged : changed > unchanged;
}

}  // namespace
}  // namespace finding

std::uint64_t recurrences(const Effect& effect, std::span<const Rerun> reruns) {
  const auto recurs = [&](const Rerun& rerun) { return effect.recurs_with(rerun.value); };
  return static_cast<std::uint64_t>(std::ranges::count_if(reruns, recurs));
}

std::int64_t median_value(std::span<const Rerun> reruns) {
  std::vector<std::int64_t> values;
  for (const Rerun& rerun : reruns) values.push_back(rerun.value);
  return measure::select_quantile(std::move(values), finding::kMedian).value_or(0);
}

double mean_value(std::span<const Rerun> reruns) {
  double sum = 0;
  for (const Rerun& rerun : reruns) sum += static_cast<double>(rerun.value);
  return reruns.empty() ? 0 : sum / static_cast<double>(reruns.size());
}

bool find_verdict(const Effect& effect, const Evidence& evidence, Tried& tried) {
  using namespace finding;
  using enum Tried::Verdict;
  ENSURE_EQ(evidence.unchanged.size(), evidence.changed.size());
  summarise(effect, evidence, tried);
  tried.verdict = kUnknown;
  const std::uint64_t recurring = recurrences(effect, evidence.unchanged);
  tried.doubt = evidence.changed.size() < kFewestRecurrences ? Tried::Doubt::kImprecise : Tried::Doubt::kRare;
  if (recurring < kFewestRecurrences) return true;

  const Judged judged = compare(effect, evidence, 1, kEffectSize);
  tried.difference = judged.known().difference;
  tried.keeps_most = compare(effect, evidence, 0.5, 0).finding == Finding::kWorse;
  // A significant difference below the effect size is neither a cause nor shown to be negligible.
  const bool matters =
      std::abs(tried.mean - tried.unchanged_mean) >= kEffectSize * std::max(tried.mean, tried.unchanged_mean);
  if (judged.finding == Finding::kBetter && matters) {
    tried.verdict = compare(effect, evidence, kRemainder, 0).finding == Finding::kBetter ? kNeeded : kAdds;
    return tried.verdict == kAdds && tried.mean < kRemainder * tried.unchanged_mean;
  }
  if (judged.finding == Finding::kWorse && matters) tried.verdict = kReduces;
  // Pairs in which neither run has the effect agree whatever the change does.
  if (judged.finding == Finding::kAlike && recurring >= measure::kLeastPairs / 2) tried.verdict = kIrrelevant;
  if (tried.verdict != kUnknown) return false;
  const bool is_futile = has_lower_bounds(evidence) &&
                         !(matters && can_overcome_lower_bounds(effect, evidence, tried.mean < tried.unchanged_mean));
  tried.doubt = is_futile ? Tried::Doubt::kLowerBound : Tried::Doubt::kImprecise;
  return !is_futile;
}

}  // namespace kraftsim::scenario
