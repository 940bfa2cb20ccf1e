// Half of a round follows the plan's allocation, which allows for harm that no episode has shown yet. The other half
// goes to the strata that weigh most in the estimates that are still too vague.
//
// A limit stops the forecast only if an interval of twice the width decides it, in the manner of Haybittle (1971) and
// Peto (1976). The interim analyses then add next to nothing to the error rate of the last.
#include "sim/analysis/forecast/stopping.hpp"

#include <algorithm>
#include <cmath>
#include <ranges>

#include "sim/analysis/forecast/estimates.hpp"

namespace kraftsim::forecast {
namespace stopping {
namespace {

/// An interval that rests on a few episodes is often narrow by chance, and stopping at once would select those.
constexpr double kLargestShare = 0.1;

/// A quantity of one configuration.
struct Question {
  std::size_t configuration = 0;
  Quantity quantity{};
};

bool is_decided(const LimitResult& result) {
  const auto [mean, low, high] = result.estimate.interval;
  if (result.verdict == scenario::Verdict::kViolated) return low - (mean - low) > result.limit.most;
  return result.verdict == scenario::Verdict::kHeld &&
         result.estimate.at_most.value_or(high) + (high - mean) <= result.limit.most;
}

std::vector<Question> open_questions(const Forecast& forecast, const StoppingRule& rule) {
  std::vector<Question> open;
  for (const LimitResult& result : forecast.limits) {
    if (!is_decided(result)) open.push_back({result.configuration, result.limit.quantity});
  }
  for (std::size_t i = 0; i < forecast.years.size() && rule.limits.empty(); ++i) {
    for (const Quantity quantity : {kController, kAcksAll, kWriting}) {
      const YearlyEstimate& estimate = forecast.years[i].estimates[quantity];
      const auto [mean, low, high] = estimate.interval;
      const bool is_vague = high - low > 2 * rule.precision * mean || estimate.largest_share > kLargestShare;
      if (estimate.is_observed && is_vague) open.push_back({i, quantity});
    }
  }
  return open;
}

/// By stratum: the mean square of what its episodes say of a year, as a share of all strata, summed over the questions.
/// Unlike the variance, it is not small by chance where two episodes happen to agree.
std::vector<double> weights_of(const Plan& plan, const Outcomes& outcomes, const std::vector<Question>& open,
                               const std::vector<double>& sizes) {
  std::vector<double> weights(plan.strata.size());
  for (const auto& [configuration, quantity] : open) {
    std::vector<double> squares(plan.strata.size());
    for (const auto& [number, all] : outcomes) {
      const Episode& episode = plan.episodes[number];
      const double yearly =
          plan.strata[episode.stratum].per_year * episode.weight * all[configuration].values[quantity];
      squares[episode.stratum] += yearly * yearly / sizes[episode.stratum];
    }
    const double total = std::ranges::fold_left(squares, 0.0, std::plus());
    for (std::size_t i = 0; i < squares.size() && total > 0; ++i) weights[i] += squares[i] / total;
  }
  return weights;
}

}  // namespace
}  // namespace stopping

Episodes first_round(const Plan& plan, const StoppingRule& rule) {
  Episodes chosen;
  std::vector<int> sizes(plan.strata.size());
  for (std::uint64_t number = 0; number < plan.episodes.size(); ++number) {
    if (++sizes[plan.episodes[number].stratum] <= 2 || rule.precision == 0) chosen.insert(number);
  }
  return chosen;
}

bool add_round(const Plan& plan, const StoppingRule& rule, const Outcomes& outcomes, Episodes& chosen) {
  if (chosen.size() == plan.episodes.size()) return false;
  Outcomes known;  // a resumed forecast can have more
  std::vector<double> sizes(plan.strata.size());
  for (const std::uint64_t number : chosen) {
    known.emplace(number, outcomes.at(number));
    ++sizes[plan.episodes[number].stratum];
  }
  const std::vector<stopping::Question> open =
      stopping::open_questions(estimate(plan, known, rule.limits, {.ending = scenario::Ending::kComplete}), rule);
  if (open.empty()) return false;

  const std::vector<double> weights = stopping::weights_of(plan, known, open, sizes);
  const auto gain = [&](std::uint64_t number) {
    const std::size_t stratum = plan.episodes[number].stratum;
    return weights[stratum] / (sizes[stratum] * (sizes[stratum] + 1));
  };
  std::vector<std::uint64_t> rest;
  for (std::uint64_t number = 0; number < plan.episodes.size(); ++number) {
    if (!chosen.contains(number)) rest.push_back(number);
  }
  const std::size_t size = std::min(rest.size(), std::max<std::size_t>(16, chosen.size() / 6));
  for (std::size_t i = 0; i < size; ++i) {
    const auto next = i % 2 == 0 ? std::ranges::max_element(rest, {}, gain) : rest.begin();
    ++sizes[plan.episodes[*next].stratum];
    chosen.insert(*next);
    rest.erase(next);
  }
  return true;
}

}  // namespace kraftsim::forecast
