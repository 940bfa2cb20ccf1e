// A claim about a fraction of the effect is the same paired test, with the unchanged values scaled by that fraction.
#include "sim/analysis/explain/detail/finding.hpp"

#include <algorithm>
#include <cmath>
#include <functional>
#include <utility>
#include <vector>

#include "core/base/check.hpp"
#include "sim/support/stats/paired.hpp"

namespace kraftsim::scenario {
namespace finding {
namespace {

using measure::Finding;
using measure::Judged;

constexpr std::uint32_t kMedian = 500'000;

/// What the values of the reruns are.
struct Values {
  bool are_binary = false;
  bool more_is_better = false;
};

bool fails(const Rerun& rerun) { return rerun.outcome == Limit::Outcome::kFails; }

/// A bound that both runs of a pair share restricts the quantity instead: to the time up to the horizon, or to the part
/// of the effect that is modelled.
bool is_lower_bound(const Rerun& rerun, const Rerun& other) {
  return (rerun.open && !(rerun.reaches_horizon && other.reaches_horizon)) ||
         (!rerun.model_gap.empty() && rerun.model_gap != other.model_gap);
}

bool has_lower_bounds(std::span<const Rerun> reruns, std::span<const Rerun> others) {
  return !std::ranges::equal(reruns, others, std::not_fn(is_lower_bound));
}

bool has_lower_bounds(const PairedEvidence& evidence) {
  return has_lower_bounds(evidence.unchanged, evidence.changed) ||
         has_lower_bounds(evidence.changed, evidence.unchanged);
}

/// An undecided rerun of a binary effect is `undecided_changed` with the change, and the opposite without it.
measure::Pairs pairs_of(Values values, const PairedEvidence& evidence, double scale, double undecided_changed) {
  const auto value_of = [&](const Rerun& rerun, const Rerun& other, double undecided, double factor) {
    const bool is_open = is_lower_bound(rerun, other);
    if (is_open && values.are_binary) return measure::RunValue{.mean = factor * undecided, .open = false};
    return measure::RunValue{.mean = factor * static_cast<double>(rerun.value), .open = is_open};
  };
  measure::Pairs pairs;
  pairs.more_is_better = values.more_is_better;
  for (std::size_t i = 0; i < evidence.changed.size(); ++i) {
    pairs.add(value_of(evidence.unchanged[i], evidence.changed[i], 1 - undecided_changed, scale),
              value_of(evidence.changed[i], evidence.unchanged[i], undecided_changed, 1));
  }
  return pairs;
}

/// A finding about a binary effect must hold for both outcomes of the undecided reruns.
Judged compare(Values values, const PairedEvidence& evidence, double scale, double matters) {
  Judged judged = judge_one(pairs_of(values, evidence, scale, 1), evidence.looks, matters, evidence.error);
  if (!values.are_binary || !has_lower_bounds(evidence)) return judged;
  const Judged best = judge_one(pairs_of(values, evidence, scale, 0), evidence.looks, matters, evidence.error);
  if (best.finding != judged.finding) judged.finding = Finding::kOpen;
  if (judged.difference && best.difference) judged.difference->low = best.difference->low;
  return judged;
}

/// The same comparison of whether a limit fails, instead of its metric.
Finding compare_failures(const PairedEvidence& evidence, double scale) {
  const auto failures = [](std::span<const Rerun> reruns, std::span<const Rerun> others) {
    std::vector<Rerun> binary;
    for (std::size_t i = 0; i < reruns.size(); ++i) {
      const bool is_decided = fails(reruns[i]) || reruns[i].outcome == Limit::Outcome::kPasses;
      binary.push_back({.value = fails(reruns[i]) ? 1 : 0,
                        .open = !is_decided && (reruns[i].open || is_lower_bound(reruns[i], others[i]))});
    }
    return binary;
  };
  const std::vector<Rerun> unchanged = failures(evidence.unchanged, evidence.changed);
  const std::vector<Rerun> changed = failures(evidence.changed, evidence.unchanged);
  const PairedEvidence binary{
      .unchanged = unchanged, .changed = changed, .looks = evidence.looks, .error = evidence.error};
  return compare({.are_binary = true}, binary, scale, 0).finding;
}

void summarise(const Effect& effect, const PairedEvidence& evidence, Tried& tried) {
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
bool can_overcome_lower_bounds(Values values, const PairedEvidence& evidence, bool is_lower) {
  if (!values.are_binary) {
    return is_lower ? !has_lower_bounds(evidence.changed, evidence.unchanged)
                    : !has_lower_bounds(evidence.unchanged, evidence.changed);
  }
  const measure::Pairs worst = pairs_of(values, evidence, 1, is_lower ? 1 : 0);
  const auto changed = std::ranges::count(worst.design, 1.0);
  const auto unchanged = std::ranges::count(worst.baseline, 1.0);
  return is_lower ? changed < unchanged : changed > unchanged;
}

}  // namespace
}  // namespace finding

std::uint64_t recurrences(const Effect& effect, std::span<const Rerun> reruns) {
  const auto recurs = [&](const Rerun& rerun) {
    return effect.limit ? finding::fails(rerun) : effect.recurs_with(rerun.value);
  };
  return static_cast<std::uint64_t>(std::ranges::count_if(reruns, recurs));
}

std::uint64_t comparable_reruns(const Effect& effect, std::span<const Rerun> reruns) {
  if (!effect.limit || effect.is_too_low()) return recurrences(effect, reruns);
  const auto is_close = [&](const Rerun& rerun) { return finding::fails(rerun) || effect.is_as_severe(rerun.value); };
  return static_cast<std::uint64_t>(std::ranges::count_if(reruns, is_close));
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

bool find_verdict(const Effect& effect, PairedEvidence evidence, Tried& tried) {
  using namespace finding;
  using enum Tried::Verdict;
  ENSURE_EQ(evidence.unchanged.size(), evidence.changed.size());
  summarise(effect, evidence, tried);
  tried.verdict = kUnknown;
  const bool is_limit = effect.quantity == Effect::Quantity::kLimit;
  if (is_limit) evidence.error /= 2;  // both the metric and the failures are compared
  const std::uint64_t comparable = comparable_reruns(effect, evidence.unchanged);
  tried.doubt = evidence.changed.size() < kFewestRecurrences ? Tried::Doubt::kImprecise : Tried::Doubt::kRare;
  if ((is_limit ? evidence.changed.size() : comparable) < kFewestRecurrences) return true;

  const Values values{.are_binary = effect.is_binary(), .more_is_better = effect.is_too_low()};
  const Judged judged = compare(values, evidence, 1, kEffectSize);
  tried.difference = judged.known().difference;
  tried.keeps_most =
      (is_limit ? compare_failures(evidence, 0.5) : compare(values, evidence, 0.5, 0).finding) == Finding::kWorse;
  const std::uint64_t failures = is_limit ? recurrences(effect, evidence.unchanged) : 0;
  if (failures >= kFewestRecurrences && compare_failures(evidence, kRemainder) == Finding::kBetter) {
    tried.verdict = kNeeded;
    return false;
  }
  // A significant difference below the effect size is neither a cause nor shown to be negligible.
  const bool matters =
      std::abs(tried.mean - tried.unchanged_mean) >= kEffectSize * std::max(tried.mean, tried.unchanged_mean);
  if (judged.finding == Finding::kBetter && matters) {
    const bool still_fails = is_limit && static_cast<double>(tried.still) > kRemainder * static_cast<double>(failures);
    const bool removes_most =
        !values.more_is_better && compare(values, evidence, kRemainder, 0).finding == Finding::kBetter;
    tried.verdict = removes_most && !still_fails ? kNeeded : kAdds;
    const bool may_be_needed = tried.mean < kRemainder * tried.unchanged_mean || failures >= kFewestRecurrences;
    return tried.verdict == kAdds && may_be_needed && !still_fails;
  }
  if (judged.finding == Finding::kWorse && matters) tried.verdict = kReduces;
  // Pairs in which neither run has the effect agree whatever the change does.
  if (judged.finding == Finding::kAlike && comparable >= measure::kLeastPairs / 2) tried.verdict = kIrrelevant;
  // Any difference can decide a limit.
  const bool differs = tried.difference && (tried.difference->low > 0 || tried.difference->high < 0);
  if (is_limit && !matters && differs && judged.finding != Finding::kOpen) tried.verdict = kSlight;
  if (tried.verdict != kUnknown) return false;
  const bool is_futile = has_lower_bounds(evidence) &&
                         !(matters && can_overcome_lower_bounds(values, evidence, tried.mean < tried.unchanged_mean));
  if (is_futile || comparable >= kFewestRecurrences) {
    tried.doubt = is_futile ? Tried::Doubt::kLowerBound : Tried::Doubt::kImprecise;
  }
  return !is_futile;
}

}  // namespace kraftsim::scenario
