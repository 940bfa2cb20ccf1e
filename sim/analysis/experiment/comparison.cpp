// Runs are paired by seed. What is worked out of them, sim/support/stats/paired.hpp decides.
#include "sim/analysis/experiment/comparison.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cmath>
#include <iterator>
#include <limits>

#include "core/base/check.hpp"

namespace kraftsim::report {
namespace {

using measure::Metric;
using scenario::RunResult;

std::vector<const Metric*> with_stages(const std::vector<const Metric*>& metrics) {
  std::vector<const Metric*> all;
  for (const Metric* metric : metrics) {
    all.push_back(metric);
    for (const Metric* stage : stages_of(*metric)) {
      if (std::ranges::count(metrics, stage) == 0) all.push_back(stage);
    }
  }
  return all;
}

/// Of a metric that has one value per run.
measure::Censored values_of_entry(const Summary& side, const Metric& metric, const std::string& entry) {
  std::vector<measure::Sample> samples;
  for (const RunValues& run : side.values) {
    if (const auto& value = run.of(metric, entry).observed) samples.push_back({std::llround(value->mean), value->open});
  }
  return measure::Censored(samples);
}

MetricQuantiles quantiles_row(const std::vector<Summary>& sides, std::size_t side, const Metric& metric,
                              const std::string& entry) {
  MetricQuantiles row{.side = side, .metric = &metric, .missing = why_missing(sides[side], metric), .entry = entry};
  if (!row.missing && !entry.empty() && std::ranges::count(entries_with(sides[side], metric), entry) == 0) {
    row.missing = Missing::kNoSamples;
  }
  if (row.missing) return row;
  const measure::Censored samples = !entry.empty() && metric.client == nullptr
                                        ? values_of_entry(sides[side], metric, entry)
                                        : compared_on(*sides[side].side, metric, entry);
  row.count = samples.count();
  row.p50 = samples.quantile(500'000);
  row.p99 = samples.quantile(990'000);
  return row;
}

std::vector<MetricQuantiles> quantiles_of(const std::vector<Summary>& sides,
                                          const std::vector<const Metric*>& metrics) {
  std::vector<MetricQuantiles> rows;
  for (const Metric* metric : with_stages(metrics)) {
    for (const std::string& entry : compared_entries(sides.front(), sides, *metric)) {
      for (std::size_t i = 0; i < sides.size(); ++i) rows.push_back(quantiles_row(sides, i, *metric, entry));
    }
  }
  return rows;
}

double count_of(const RunValues& run, std::string_view metric) {
  return run.of(*measure::find_metric(metric)).recorded.value_or(0);
}

/// Whether a larger share of the operations of `a` than of `b` failed, in the seeds that both have.
bool fails_more_operations(const Summary& a, const Summary& b) {
  double failed_a = 0;
  double ok_a = 0;
  double failed_b = 0;
  double ok_b = 0;
  for_each_pair(a.values, b.values, [&](const RunValues& of_a, const RunValues& of_b) {
    failed_a += count_of(of_a, "operations_failed");
    ok_a += count_of(of_a, "operations_ok");
    failed_b += count_of(of_b, "operations_failed");
    ok_b += count_of(of_b, "operations_ok");
  });
  return failed_a * ok_b > failed_b * ok_a;
}

/// Errors can be quick, so the latency of the side that fails more often is only a lower bound of its time to succeed.
measure::Pairs latency_pairs(const Summary& a, const Summary& b, const Metric& latency) {
  const bool a_fails_more = fails_more_operations(a, b);
  const bool b_fails_more = fails_more_operations(b, a);
  measure::Pairs pairs;
  for_each_pair(a.values, b.values, [&](const RunValues& of_a, const RunValues& of_b) {
    std::optional<measure::RunValue> first = of_a.of(latency).compared;
    std::optional<measure::RunValue> second = of_b.of(latency).compared;
    if (!first || !second) return;
    first->open |= a_fails_more && count_of(of_a, "operations_failed") > 0;
    second->open |= b_fails_more && count_of(of_b, "operations_failed") > 0;
    pairs.add(*first, *second);
  });
  return pairs;
}

scenario::ReasonCode why_undecided(const measure::Pairs& pairs) {
  if (pairs.baseline.empty()) return scenario::ReasonCode::kNoSample;
  const bool has_lower_bounds = pairs.baseline_open + pairs.design_open > 0;
  return has_lower_bounds ? scenario::ReasonCode::kLowerBound : scenario::ReasonCode::kTooFewSeeds;
}

Outcomes outcomes_of(const Summary& side) {
  Outcomes outcomes;
  for (const RunValues& run : side.values) {
    ++(run.failovers == 0 ? outcomes.none : run.ends_in_failover ? outcomes.unfinished : outcomes.failovers);
  }
  return outcomes;
}

}  // namespace

measure::Pairs pairs_of(const Summary& a, const Summary& b, const Metric& metric, std::string_view entry) {
  if (is_of_other_mode(metric, a.side->coordination) || is_of_other_mode(metric, b.side->coordination)) return {};
  if (&metric == measure::find_metric("operation_latency")) return latency_pairs(a, b, metric);
  measure::Pairs pairs =
      pairs_by(a.values, b.values, [&](const RunValues& run) { return run.of(metric, entry).compared; });
  pairs.more_is_better = metric.more_is_better;
  return pairs;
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

std::string LimitKept::entries_text() const {
  return entries.empty() ? "" : fmt::format(" for clients:{}", fmt::join(entries, ", clients:"));
}

LimitKept check_limit(const Summary& baseline, const Summary& variant, const Limit& limit, double error) {
  LimitKept kept{.limit = limit.text, .held = true};
  for (const std::string& entry : compared_entries(baseline, {&variant, 1}, *limit.metric)) {
    const measure::Pairs pairs = pairs_of(baseline, variant, *limit.metric, entry);
    const std::optional<bool> is_held = held(limit, pairs, error);
    if (is_held == true || (!is_held && kept.held == false)) continue;
    if (is_held != kept.held) kept = {.limit = limit.text, .held = is_held, .why_undecided = why_undecided(pairs)};
    if (!entry.empty()) kept.entries.push_back(entry);
  }
  return kept;
}

Comparison compare(const std::vector<Summary>& sides, const Question& question, std::vector<measure::Look> before,
                   bool last) {
  ENSURE_GE(sides.size(), 2U);
  const Side& baseline = *sides.front().side;
  Comparison comparison;
  comparison.question = question;
  comparison.metrics = question.metrics.empty() ? default_metrics(sides) : question.metrics;
  comparison.quantiles = quantiles_of(sides, comparison.metrics);
  std::vector<measure::Pairs> family;
  for (const Metric* metric : comparison.metrics) {
    if (is_of_other_mode(*metric, baseline.coordination)) continue;
    for (const std::string& entry : compared_entries(sides.front(), sides, *metric)) {
      for (std::size_t i = 1; i < sides.size(); ++i) {
        if (is_of_other_mode(*metric, sides[i].side->coordination)) continue;
        measure::Pairs pairs = pairs_of(sides.front(), sides[i], *metric, entry);
        // Seeds are added in search of the first pair only if the metric was requested.
        if (question.metrics.empty() && pairs.baseline.empty()) continue;
        family.push_back(std::move(pairs));
        comparison.versus.push_back({.side = i, .metric = metric, .judged = {}, .entry = entry});
      }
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
    comparison.differing.push_back(differing_metrics(sides.front(), sides[i]));
    if (i == 0) continue;
    comparison.also_different.back() =
        scenario::contrast({baseline.scenario, baseline.coordination}, {side.scenario, side.coordination},
                           i < question.named.size() ? question.named[i] : std::vector<std::string>());
    for (const Limit& limit : question.limits) {
      comparison.limits.emplace_back(check_limit(sides.front(), sides[i], limit, error_of(comparison))).side = i;
    }
  }
  return comparison;
}

const Versus* find_versus(const Comparison& comparison, std::size_t side, const Metric& metric,
                          std::optional<std::string_view> entry) {
  using enum measure::Finding;
  for (const measure::Finding finding : {kWorse, kOpen, kAlike, kBetter}) {
    const auto found = std::ranges::find_if(comparison.versus, [&](const Versus& each) {
      return each.side == side && each.metric == &metric && each.judged.finding == finding &&
             (!entry || each.entry == *entry);
    });
    if (found != comparison.versus.end()) return &*found;
  }
  return nullptr;
}

double error_of(const Comparison& comparison) { return measure::error_of_last(comparison.looks, 0.05); }

std::vector<WorstRun> worst_runs(const std::vector<Summary>& sides, const Comparison& comparison) {
  if (comparison.versus.empty()) return {};
  const Metric& metric = *comparison.versus.front().metric;
  std::vector<WorstRun> found;
  for (std::size_t i = 0; i < sides.size(); ++i) {
    const auto badness = [&](const RunValues& run) {
      const auto& value = run.of(metric).compared;
      if (!value) return -std::numeric_limits<double>::infinity();
      return metric.more_is_better ? -value->mean : value->mean;
    };
    const std::vector<RunValues>& runs = sides[i].values;
    if (runs.empty()) continue;
    const auto [least, worst] = std::ranges::minmax_element(runs, {}, badness);
    const bool one_stands_out = runs.size() == 1 || badness(*least) < badness(*worst);
    if (one_stands_out) found.push_back({.side = i, .metric = &metric, .seed = worst->seed});
  }
  return found;
}

measure::Censored compared_on(const Side& side, const Metric& metric, std::string_view entry) {
  std::vector<measure::Sample> all;
  for (const RunResult* run : side.runs) {
    std::ranges::copy(compared_samples(run->measures, metric, entry), std::back_inserter(all));
  }
  return measure::Censored(all);
}

}  // namespace kraftsim::report
