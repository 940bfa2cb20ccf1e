// Runs are paired by seed. What is worked out of them, sim/stats/paired.hpp decides.
#include "sim/experiment/comparison.hpp"

#include <algorithm>
#include <array>
#include <cmath>
#include <iterator>

#include "core/base/check.hpp"

namespace kraftsim::report {
namespace {

using measure::Metric;
using scenario::RunResult;

struct Felt {
  std::string_view metric;
  std::string_view words;
};
constexpr std::array kFelt{
    Felt{"metadata_lost", "metadata lost"},
    Felt{"records_lost", "records lost"},
    Felt{"unavailable_controller", "controller unavailability"},
    Felt{"unavailable_changes", "metadata write unavailability"},
    Felt{"unavailable_partitions_longest", "longest partition outage"},
    Felt{"unavailable_writing_longest", "longest produce outage"},
    Felt{"unavailable_reading_longest", "longest consume outage"},
    Felt{"operation_latency", "metadata operation latency"},
};

std::optional<measure::RunValue> value_of(const RunResult& run, const Metric& metric) {
  return measure::run_value(compared_samples(run.measures, metric));
}

bool is_zero(const measure::Pairs& pairs) {
  const auto zero = [](double value) { return value == 0; };
  return pairs.baseline_open + pairs.design_open == 0 && std::ranges::all_of(pairs.baseline, zero) &&
         std::ranges::all_of(pairs.design, zero);
}

Outcomes outcomes_of(const Summary& side) {
  Outcomes outcomes;
  for (const RunValues& run : side.values) {
    ++(run.failovers == 0 ? outcomes.none : run.ends_in_failover ? outcomes.unfinished : outcomes.failovers);
  }
  return outcomes;
}

}  // namespace

std::vector<const Metric*> felt() {
  std::vector<const Metric*> metrics;
  for (const Felt& one : kFelt) metrics.push_back(measure::find_metric(one.metric));
  return metrics;
}

std::string words(const Metric& metric) {
  const auto known = std::ranges::find(kFelt, metric.name, &Felt::metric);
  return std::string(known == kFelt.end() ? metric.name : known->words);
}

measure::Pairs pairs_of(const Summary& a, const Summary& b, const Metric& metric) {
  measure::Pairs pairs = pairs_by(a.values, b.values, [&](const RunValues& run) { return run.of(metric).compared; });
  pairs.more_is_better = metric.more_is_better;
  return pairs;
}

std::uint64_t next_look(std::uint64_t done, std::uint64_t most) {
  constexpr std::uint64_t kFirstLook = 50;
  return std::min(most, std::max(kFirstLook, 2 * done));
}

std::optional<bool> held(const Limit& limit, const measure::Pairs& pairs, double error) {
  std::vector<double> worse;  // by how much, beyond what is allowed
  for (std::size_t i = 0; i < pairs.baseline.size(); ++i) {
    const double more = pairs.design[i] - pairs.baseline[i];
    const double allowed = limit.share ? *limit.share * pairs.baseline[i] : limit.amount;
    worse.push_back((pairs.more_is_better ? -more : more) - allowed);
  }
  const auto interval = measure::estimate(worse, error);
  if (interval && interval->low > 0) return pairs.may_be_better() ? std::nullopt : std::optional(false);
  if (pairs.may_be_worse()) return std::nullopt;
  if (!interval || interval->high > 0 || worse.size() < measure::kLeastPairs) return std::nullopt;
  return true;
}

Comparison compare(const std::vector<Summary>& sides, const Question& question, std::vector<measure::Look> before,
                   bool last) {
  ENSURE_GE(sides.size(), 2U);
  const Side& baseline = *sides.front().side;
  Comparison comparison;
  comparison.question = question;
  std::vector<measure::Pairs> family;
  for (const Metric* metric : question.metrics.empty() ? felt() : question.metrics) {
    for (std::size_t i = 1; i < sides.size(); ++i) {
      if (!exists(*metric, baseline) || !exists(*metric, *sides[i].side)) continue;
      measure::Pairs pairs = pairs_of(sides.front(), sides[i], *metric);
      if (question.metrics.empty() && is_zero(pairs)) continue;  // nothing of the kind happened
      family.push_back(std::move(pairs));
      comparison.versus.push_back({.side = i, .metric = metric, .judged = {}});
    }
  }
  measure::Judgement judgement =
      measure::judge(family, std::move(before), sides.front().values.size(), question.matters, last);
  for (std::size_t i = 0; i < family.size(); ++i) comparison.versus[i].judged = judgement.each[i];
  comparison.looks = std::move(judgement.looks);
  comparison.enough = judgement.enough;

  for (std::size_t i = 0; i < sides.size(); ++i) {
    const Side& side = *sides[i].side;
    comparison.outcomes.push_back(outcomes_of(sides[i]));
    comparison.also_different.emplace_back();
    if (i == 0) continue;
    comparison.also_different.back() =
        scenario::contrast({baseline.scenario, baseline.coordination}, {side.scenario, side.coordination},
                           i < question.named.size() ? question.named[i] : std::vector<std::string>());
    for (const Limit& limit : question.limits) {
      const measure::Pairs pairs = pairs_of(sides.front(), sides[i], *limit.metric);
      comparison.limits.push_back({.side = i,
                                   .limit = limit.text,
                                   .held = held(limit, pairs, error_of(comparison)),
                                   .has_values = !pairs.baseline.empty(),
                                   .has_lower_bounds = pairs.baseline_open + pairs.design_open > 0});
    }
  }
  return comparison;
}

double error_of(const Comparison& comparison) { return measure::error_of_last(comparison.looks, 0.05); }

std::vector<WorstRun> worst_runs(const std::vector<Summary>& sides, const Comparison& comparison) {
  const Metric& metric = comparison.versus.empty() ? *measure::find_metric("unavailable_controller")
                                                    : *comparison.versus.front().metric;
  std::vector<WorstRun> found;
  for (std::size_t i = 0; i < sides.size(); ++i) {
    const auto badness = [&](const RunResult* run) {
      const auto value = value_of(*run, metric);
      return !value ? -INFINITY : metric.more_is_better ? -value->mean : value->mean;
    };
    const auto& runs = sides[i].side->runs;
    if (runs.empty()) continue;
    const auto [least, worst] = std::ranges::minmax_element(runs, {}, badness);
    const bool one_stands_out = runs.size() == 1 || badness(*least) < badness(*worst);
    if (one_stands_out) found.push_back({.side = i, .metric = &metric, .run = *worst});
  }
  return found;
}

measure::Censored compared_on(const Side& side, const Metric& metric) {
  std::vector<measure::Sample> all;
  for (const RunResult* run : side.runs) {
    std::ranges::copy(compared_samples(run->measures, metric), std::back_inserter(all));
  }
  return measure::Censored(all);
}

}  // namespace kraftsim::report
