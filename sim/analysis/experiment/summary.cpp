// Pooling and pairing. Everything stays an exact integer up to the means that a confidence interval is made of; the
// order of runs is the order of seeds, so that nothing here depends on which thread was first.
#include "sim/analysis/experiment/summary.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cmath>
#include <iterator>
#include <limits>

#include "core/base/check.hpp"
#include "core/base/digest.hpp"
#include "sim/run/expect.hpp"
#include "sim/run/sweep_expect.hpp"
#include "sim/support/shell_word.hpp"

namespace kraftsim::report {
namespace {

using cluster::Coordination;
using cluster::Phase;

constexpr std::array kEnsemblePhases{Phase::kDetected, Phase::kElected, Phase::kEstablished};

}  // namespace

std::vector<Side> sides_of(const scenario::Scenario& scenario, const scenario::SweepResult& result) {
  std::vector<Side> sides;
  for (const Coordination coordination : scenario.coordination) {
    Side side{.label = line(coordination), .scenario = &scenario, .coordination = coordination, .runs = {}};
    for (const scenario::RunResult& run : result.runs) {
      if (run.coordination == coordination) side.runs.push_back(&run);
    }
    sides.push_back(std::move(side));
  }
  return sides;
}

std::string title_of(const Side& side) {
  return side.label == line(side.coordination) ? title(side.coordination) : side.label;
}

std::string label_of(const Side& side) {
  std::string label = title_of(side);
  for (const PointValue& value : side.point) label += ", " + value.name + " " + value.value;
  return label;
}

std::string mean_data(double mean) {
  constexpr double kWhole = 1000;
  constexpr double kMillion = 1e6;
  if (std::abs(mean) >= kWhole) return fmt::format("{:.0f}", mean);
  const double rounded = std::round(mean * kMillion) / kMillion;
  return fmt::format("{}", rounded == 0 ? 0.0 : rounded);  // no "-0"
}

std::vector<AtLeast> lower_bounds_of(const Samples& samples) {
  const measure::Censored& observed = samples.observed;
  const auto quantile = [&](std::uint32_t millionths) {
    const auto sample = observed.quantile(millionths);
    return sample && sample->open ? std::optional(static_cast<double>(sample->value)) : std::nullopt;
  };
  return {{"mean", observed.open() > 0 && !samples.is_mean_exact ? observed.lower_bounds().mean() : std::nullopt},
          {"p50", quantile(500'000)},
          {"p90", quantile(900'000)},
          {"p99", quantile(990'000)},
          {"max", quantile(1'000'000)}};
}

std::string command_name(const std::string& engine_program) {
  if (engine_program.empty()) return "kraftsim";
  return fmt::format("{}={} kraftsim", external::kCommandVariable, scenario::shell_word(engine_program));
}

std::string reproduce_line(const scenario::Scenario& scenario, const scenario::RunResult& run) {
  const std::string program = run.engine_builds.empty() ? "" : run.engine_builds.front().program;
  return fmt::format("{} run {} --coordination {} --seed {}{}", command_name(program),
                     scenario::shell_word(scenario.path), line(run.coordination), run.seed, scenario.arguments);
}

std::string reproduce_line(const Side& side, std::uint64_t seed) {
  scenario::RunResult run;
  run.coordination = side.coordination;
  run.seed = seed;
  if (!side.runs.empty()) run.engine_builds = side.runs.front()->engine_builds;
  return reproduce_line(*side.scenario, run);
}

const Samples& Samples::of(std::string_view name) const {
  const auto found = std::ranges::find(entries, name, &Samples::entry);
  return found == entries.end() ? *this : *found;
}

const Samples& Summary::of(std::string_view metric) const {
  const auto found = std::ranges::find_if(metrics, [&](const Samples& s) { return s.metric->name == metric; });
  ENSURE(found != metrics.end(), "every metric is summarised");
  return *found;
}

scenario::Evidence Summary::evidence() const {
  scenario::Evidence found{.passed = verdicts.held, .failed = verdicts.violated, .doubts = verdicts.reasons};
  for (const scenario::ExpectationResult& result : expect) {
    if (result.held == false) ++found.failed;
    if (!result.held) found.doubts[{result.why_undecided, result.text + " over all seeds"}];
  }
  return found;
}

scenario::Conclusion sweep_conclusion(const std::vector<Summary>& sides, const scenario::PassRule& rule) {
  scenario::Conclusion conclusion;
  for (const Summary& side : sides) {
    scenario::Evidence evidence = side.evidence();
    for (const check::Marker marker : side.unmet) evidence.doubts[{scenario::ReasonCode::kMarkerNotHit, line(marker)}];
    conclusion.add(conclude(evidence, rule));
  }
  return conclusion;
}

void Verdicts::add(scenario::Verdict verdict, const scenario::InconclusiveReason& reason) {
  switch (verdict) {
    case scenario::Verdict::kHeld: ++held; break;
    case scenario::Verdict::kViolated: ++violated; break;
    case scenario::Verdict::kInconclusive:
      ++inconclusive;
      ++reasons[reason];
      break;
  }
}

namespace {

std::vector<Happened> happened_on(const Side& side) {
  std::array<Happened, measure::kKinds> all{};
  std::array<std::uint64_t, measure::kKinds> most{};
  for (const scenario::RunResult* run : side.runs) {
    std::array<std::uint64_t, measure::kKinds> times{};
    for (const measure::Entry& entry : run->measures.events) {
      if (!entry.visibility.has_occurred()) continue;
      const auto kind = static_cast<std::size_t>(entry.kind);
      Happened& happened = all[kind];
      ++times[kind];
      if (entry.open) ++happened.open;
      if (entry.duration && (!happened.longest || *entry.duration > *happened.longest)) {
        happened.longest = entry.duration;
        happened.worst_seed = run->seed;
      }
    }
    for (std::size_t kind = 0; kind < times.size(); ++kind) {
      if (times[kind] == 0) continue;
      ++all[kind].runs;
      all[kind].times += times[kind];
      if (!all[kind].longest && times[kind] > most[kind]) all[kind].worst_seed = run->seed;
      most[kind] = std::max(most[kind], times[kind]);
    }
  }
  std::vector<Happened> happened;
  for (std::size_t kind = 0; kind < all.size(); ++kind) {
    all[kind].kind = static_cast<measure::Kind>(kind);
    if (all[kind].runs > 0) happened.push_back(all[kind]);
  }
  return happened;
}

Samples samples_on(const Side& side, const measure::Metric& metric, const std::string& entry = {}) {
  Samples samples{.metric = &metric, .all = {}, .observed = {}, .entry = entry};
  RunSamples pooled;
  for (const scenario::RunResult* run : side.runs) {
    samples.recorded = samples.recorded && metric.recorded(run->measures);
    const RunSamples of_run = metric.can_be_open() || metric.client != nullptr
                                  ? samples_of(metric, run->measures, entry)
                                  : RunSamples{metric.samples(run->measures)};
    pooled.all.insert(pooled.all.end(), of_run.all.begin(), of_run.all.end());
    pooled.observed.insert(pooled.observed.end(), of_run.observed.begin(), of_run.observed.end());
  }
  samples.all = measure::Sorted(std::move(pooled.all));
  samples.observed = metric.can_be_open() ? measure::Censored(pooled.observed) : measure::Censored(samples.all);
  return samples;
}

Difference entry_difference(const Summary& a, const Summary& b, const measure::Metric& metric, const std::string& entry,
                            double error) {
  std::vector<double> differences;
  std::uint64_t open = 0;
  for_each_pair(a.values, b.values, [&](const RunValues& first, const RunValues& second) {
    const MetricMeans& from = first.of(metric, entry);
    const MetricMeans& to = second.of(metric, entry);
    if (from.recorded && to.recorded) differences.push_back(*to.recorded - *from.recorded);
    if ((from.compared && from.compared->open) || (to.compared && to.compared->open)) ++open;
  });
  return {.pairs = differences.size(),
          .mean = measure::estimate(differences, error),
          .ks = {},
          .open = open,
          .entry = entry};
}

std::vector<scenario::ExpectationResult> expectations_on(const Side& side) {
  std::vector<scenario::ExpectationResult> results;
  for (const scenario::Expectation* expected : scenario::sweep_expectations(*side.scenario, side.coordination)) {
    std::vector<measure::Sample> samples;
    for (const scenario::RunResult* run : side.runs) {
      std::ranges::copy(scenario::samples_for(*expected, run->measures), std::back_inserter(samples));
    }
    results.push_back(scenario::judge_over_sweep(*expected, samples, side.complete));
  }
  return results;
}

void mark_exact_means(Summary& summary) {
  const auto mark = [&](Samples& samples) {
    samples.is_mean_exact = std::ranges::none_of(summary.values, [&](const RunValues& run) {
      const std::optional<measure::RunValue>& mean = run.of(*samples.metric, samples.entry).observed;
      return mean && mean->open;
    });
  };
  for (Samples& samples : summary.metrics) {
    mark(samples);
    std::ranges::for_each(samples.entries, mark);
  }
}

}  // namespace

Summary summarise(const Side& side) {
  Summary summary;
  summary.side = &side;
  summary.happened = happened_on(side);
  summary.expect = expectations_on(side);
  std::vector<std::uint64_t> digests;
  std::vector<Caveat> caveats;
  for (const scenario::RunResult* run : side.runs) {
    std::ranges::move(caveats_of(run->measures, run->seed), std::back_inserter(caveats));
    std::ranges::copy(roles_hit(*side.scenario, *run), std::back_inserter(summary.roles));
    summary.values.push_back(run_values(*run));
    digests.push_back(run->digest);
    summary.events += run->events;
    for (std::size_t i = 0; i < check::kMarkers; ++i) summary.markers[i] += run->markers[i];
    summary.verdicts.add(run->verdict, run->reason);
  }
  summary.digest = digest_of(digests);
  summary.caveats = summarise_caveats(caveats);
  summary.unmet = unmet_markers(side, summary.markers);
  for (const measure::Metric& metric : measure::metrics()) {
    Samples& samples = summary.metrics.emplace_back(samples_on(side, metric));
    for (const std::string& entry : listed_entries(summary, metric))
      samples.entries.push_back(samples_on(side, metric, entry));
  }
  mark_exact_means(summary);
  return summary;
}

std::vector<Summary> summarise(const std::vector<Side>& sides) {
  std::vector<Summary> summaries;
  summaries.reserve(sides.size());
  for (const Side& side : sides) summaries.push_back(summarise(side));
  return summaries;
}

std::vector<check::Marker> unmet_markers(const Side& side, const check::MarkerCounts& hits) {
  std::vector<check::Marker> unmet;
  for (const check::Marker marker : side.scenario->sometimes) {
    const bool is_hit = hits[static_cast<std::size_t>(marker)] > 0;
    if (side.coordination == Coordination::kKraft && !is_hit) unmet.push_back(marker);
  }
  return unmet;
}

std::uint64_t digest_of(std::span<const std::uint64_t> digests) {
  kraft::Digest digest;
  for (const std::uint64_t one : digests) digest.add(one);
  return digest.value();
}

std::uint64_t digest_of(const std::vector<Summary>& sides) {
  std::vector<std::uint64_t> digests;
  for (const Summary& side : sides) digests.push_back(side.digest);
  return digest_of(digests);
}

std::vector<std::string> entries_with(const Summary& side, const measure::Metric& metric) {
  std::vector<std::string> names;
  for (const RunValues& run : side.values) {
    for (const EntryMeans& each : run.entries) {
      if (each.metric == &metric && std::ranges::count(names, each.entry) == 0) names.push_back(each.entry);
    }
  }
  return names;
}

std::vector<std::string> listed_entries(const Summary& side, const measure::Metric& metric) {
  std::vector<std::string> names = metric.client != nullptr ? entries_with(side, metric) : std::vector<std::string>();
  if (names.size() == 1) names.clear();
  return names;
}

std::vector<std::string> compared_entries(const Summary& baseline, std::span<const Summary> variants,
                                          const measure::Metric& metric) {
  std::vector<std::string> names = entries_with(baseline, metric);
  const auto has_several = [&](const Summary& side) { return entries_with(side, metric).size() > 1; };
  if (names.size() == 1 && std::ranges::none_of(variants, has_several)) names.clear();
  if (names.empty() || metric.client == nullptr) names.emplace(names.begin());
  return names;
}

Difference mean_difference(const Summary& a, const Summary& b, const measure::Metric& metric, double error) {
  std::vector<Difference> all;
  for (const std::string& entry : compared_entries(a, {&b, 1}, metric)) {
    all.push_back(entry_difference(a, b, metric, entry, error));
  }
  Difference worst = std::ranges::max(all, {}, [](const Difference& each) {
    return each.mean ? each.mean->mean : std::numeric_limits<double>::infinity();  // it may be any
  });
  worst.open = std::ranges::max(all, {}, &Difference::open).open;
  return worst;
}

Difference difference(const Summary& a, const Summary& b, const measure::Metric& metric, double error) {
  Difference found = mean_difference(a, b, metric, error);
  found.ks = measure::ks_distance(a.of(metric.name).of(found.entry).all, b.of(metric.name).of(found.entry).all);
  return found;
}

std::string title(Coordination coordination) {
  switch (coordination) {
    case Coordination::kKraft: return "KRaft";
    case Coordination::kZookeeper: return "ZooKeeper";
    case Coordination::kMigration: return "from ZooKeeper to KRaft";
  }
  return {};
}

std::span<const Phase> ensemble_phases() { return kEnsemblePhases; }

std::vector<Phase> phases_of(Coordination coordination) {
  std::vector<Phase> phases;
  for (const measure::Metric& metric : measure::metrics()) {
    if (metric.only.value_or(coordination) != coordination) continue;
    for (int i = 0; i < cluster::kPhases; ++i) {
      const auto phase = static_cast<Phase>(i);
      if (&measure::phase_metric(phase) == &metric) phases.push_back(phase);
    }
  }
  return phases;
}

}  // namespace kraftsim::report
