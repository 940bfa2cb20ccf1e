// Runs are paired by seed. What is worked out of them, sim/stats/paired.hpp decides.
#include "sim/experiment/comparison.hpp"

#include <algorithm>
#include <array>
#include <cmath>
#include <iterator>
#include <map>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "core/base/check.hpp"
#include "sim/kraft/config_keys.hpp"
#include "sim/support/layout.hpp"
#include "sim/zookeeper/config.hpp"

namespace kraftsim::report {
namespace {

using cluster::Phase;
using measure::Metric;
using scenario::RunResult;

struct Felt {
  std::string_view metric;
  std::string_view words;
};
constexpr std::array kFelt{
    Felt{"metadata_lost", "metadata lost"},
    Felt{"records_lost", "records lost"},
    Felt{"unavailable_controller", "time without a controller"},
    Felt{"unavailable_changes", "time without metadata changes"},
    Felt{"unavailable_partitions_longest", "a partition without a leader"},
    Felt{"unavailable_writing_longest", "a partition not writable"},
    Felt{"unavailable_reading_longest", "a partition not readable"},
    Felt{"operation_latency", "time of a metadata change"},
};

std::optional<measure::RunValue> value_of(const RunResult& run, const Metric& metric) {
  return measure::run_value(compared_samples(run.measures, metric));
}

/// `value`: of a run, if it has one.
template <class Value>
measure::Pairs pairs_by(const Side& a, const Side& b, Value value) {
  measure::Pairs pairs;
  auto other = b.runs.begin();
  for (const RunResult* run : a.runs) {
    while (other != b.runs.end() && (*other)->seed < run->seed) ++other;
    if (other == b.runs.end()) break;
    if ((*other)->seed != run->seed) continue;
    const std::optional<measure::RunValue> of_a = value(*run);
    const std::optional<measure::RunValue> of_b = value(**other);
    if (of_a && of_b) pairs.add(*of_a, *of_b);
  }
  return pairs;
}

measure::Pairs pairs_of(const Side& a, const Side& b, const Metric& metric) {
  measure::Pairs pairs = pairs_by(a, b, [&](const RunResult& run) { return value_of(run, metric); });
  pairs.more_is_better = metric.more_is_better;
  return pairs;
}

bool is_zero(const measure::Pairs& pairs) {
  const auto zero = [](double value) { return value == 0; };
  return pairs.baseline_open + pairs.design_open == 0 && std::ranges::all_of(pairs.baseline, zero) &&
         std::ranges::all_of(pairs.design, zero);
}

/// How often something happens in a run, on average.
struct Rates {
  double baseline = 0;
  double design = 0;
};
/// None unless it happens more often under the design, and that is more than chance.
template <class Count>
std::optional<Rates> more_often(const Side& baseline, const Side& design, Count count) {
  const measure::Pairs pairs = pairs_by(
      baseline, design, [&](const RunResult& run) { return measure::RunValue{static_cast<double>(count(run))}; });
  std::vector<double> more;
  Rates rates;
  for (std::size_t i = 0; i < pairs.baseline.size(); ++i) {
    more.push_back(pairs.design[i] - pairs.baseline[i]);
    rates.baseline += pairs.baseline[i] / static_cast<double>(pairs.baseline.size());
    rates.design += pairs.design[i] / static_cast<double>(pairs.baseline.size());
  }
  const auto interval = measure::estimate(more);
  return interval && interval->low > 0 ? std::optional(rates) : std::nullopt;
}

std::int64_t failovers_in(const RunResult& run) { return std::ssize(run.measures.failovers); }

/// They were paused, cut off or slow.
std::int64_t live_brokers_fenced(const RunResult& run) {
  const measure::Measures& measures = run.measures;
  return std::ranges::count_if(measures.fencings, [&](const measure::Fenced& fenced) {
    return !fenced.asked && std::ranges::none_of(measures.processes, [&](const measure::Stretch& stretch) {
      return stretch.node == fenced.broker && stretch.what == "down" && stretch.from <= fenced.from &&
             stretch.to.value_or(fenced.from) >= fenced.from;
    });
  });
}

/// How long a side waits until it replaces a controller that it does not hear.
kraft::Duration patience(const Side& side) {
  const cluster::ClusterSpec& spec = side.scenario->spec(side.coordination);
  return side.coordination == cluster::Coordination::kKraft
             ? kraft_host::controller_config(spec, spec.coordinators.front()).raft.fetch_timeout
             : zookeeper::broker_config(spec.brokers.front().config).session_timeout;
}

/// How long KRaft's controllers wait until they fence a broker that they do not hear.
kraft::Duration patience_with_brokers(const Side& side) {
  const cluster::ClusterSpec& spec = side.scenario->spec(side.coordination);
  return kraft_host::controller_config(spec, spec.coordinators.front()).broker_session_timeout;
}

struct Voters {
  std::int64_t all = 0;
  std::string rack;           // that has the most of them
  std::int64_t in_rack = 0;
  std::vector<std::string> to_the_limit{};  // racks: without one of these, no further voter may fail
  [[nodiscard]] std::int64_t to_spare() const { return (all - 1) / 2; }
};
Voters voters_of(const Side& side) {
  const cluster::ClusterSpec& spec = side.scenario->spec(side.coordination);
  Voters voters{.all = std::ssize(spec.coordinators) - spec.observers, .rack = {}};
  std::map<std::string, std::int64_t> racks;
  for (std::int64_t i = 0; i < voters.all; ++i) {
    const auto& rack = spec.coordinators[static_cast<std::size_t>(i)].rack;
    if (rack) ++racks[*rack];
  }
  for (const auto& [rack, count] : racks) {
    if (count > 1 && count == voters.to_spare()) voters.to_the_limit.push_back(rack);
    if (count <= voters.in_rack) continue;
    voters.rack = rack;
    voters.in_rack = count;
  }
  return voters;
}

Outcomes outcomes_of(const Side& side) {
  Outcomes outcomes;
  for (const RunResult* run : side.runs) {
    if (run->measures.failovers.empty()) {
      ++outcomes.none;
    } else if (!run->measures.failovers.back().at(Phase::kActive)) {
      ++outcomes.unfinished;
    } else {
      ++outcomes.failovers;
    }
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
      measure::Pairs pairs = pairs_of(baseline, *sides[i].side, *metric);
      if (question.metrics.empty() && is_zero(pairs)) continue;  // nothing of the kind happened
      family.push_back(std::move(pairs));
      comparison.versus.push_back({.side = i, .metric = metric, .judged = {}});
    }
  }
  measure::Judgement judgement =
      measure::judge(family, std::move(before), baseline.runs.size(), question.matters, last);
  for (std::size_t i = 0; i < family.size(); ++i) comparison.versus[i].judged = judgement.each[i];
  comparison.looks = std::move(judgement.looks);
  comparison.enough = judgement.enough;

  for (std::size_t i = 0; i < sides.size(); ++i) {
    const Side& side = *sides[i].side;
    comparison.outcomes.push_back(outcomes_of(side));
    comparison.also_different.emplace_back();
    if (i == 0) continue;
    comparison.also_different.back() =
        scenario::contrast({baseline.scenario, baseline.coordination}, {side.scenario, side.coordination},
                           i < question.named.size() ? question.named[i] : std::vector<std::string>());
    for (const Limit& limit : question.limits) {
      const measure::Pairs pairs = pairs_of(baseline, side, *limit.metric);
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

std::string baseline_of(const std::vector<std::string>& names) {
  return names.front() == "as it is" ? "the scenario as it is" : names.front();
}

std::vector<std::string> to_be_weighed(const std::vector<Summary>& sides, const std::vector<std::string>& names) {
  const Side& baseline = *sides.front().side;
  std::vector<std::string> sentences;
  for (std::size_t i = 1; i < sides.size(); ++i) {
    const Side& side = *sides[i].side;
    if (side.coordination != baseline.coordination || side.coordination == cluster::Coordination::kMigration) continue;
    const Voters mine = voters_of(side);
    const Voters theirs = voters_of(baseline);
    if (mine.all != theirs.all) {
      sentences.push_back(fmt::format("{} can do without {} of {} voters, {} without {} of {}.", names[i],
                                      mine.to_spare(), mine.all, baseline_of(names), theirs.to_spare(), theirs.all));
      if (!mine.to_the_limit.empty() && theirs.in_rack < theirs.to_spare()) {
        sentences.push_back(fmt::format("After losing rack {}, {} can lose no further one.",
                                        fmt::join(mine.to_the_limit, " or "), names[i]));
      }
    }
    if (2 * mine.in_rack >= mine.all && 2 * theirs.in_rack < theirs.all) {
      sentences.push_back(fmt::format("{} has {} of {} voters in rack {}, and cannot do without that rack.", names[i],
                                      mine.in_rack, mine.all, mine.rack));
    }
    if (patience(side) < patience(baseline)) {
      sentences.push_back(fmt::format("{} waits {} for a silent controller, {} {}: it may also replace one that only "
                                      "pauses, and 'kraftsim tune' tells how often.",
                                      names[i], duration_text(patience(side).count()), baseline_of(names),
                                      duration_text(patience(baseline).count())));
    }
    const bool kraft = side.coordination == cluster::Coordination::kKraft;
    if (const auto rates = more_often(baseline, side, failovers_in)) {
      sentences.push_back(fmt::format("{} has {} failovers a run, {} {}.", names[i],
                                      mean_text(rates->design), baseline_of(names), mean_text(rates->baseline)));
    }
    if (const auto rates = more_often(baseline, side, live_brokers_fenced)) {
      sentences.push_back(fmt::format("{} {} {} live brokers a run{}, {} {}.", names[i], kraft ? "fences" : "takes",
                                      mean_text(rates->design), kraft ? "" : " for dead", baseline_of(names),
                                      mean_text(rates->baseline)));
    } else if (kraft && patience_with_brokers(side) < patience_with_brokers(baseline)) {
      sentences.push_back(fmt::format("{} waits {} for a silent broker, {} {}: it may also fence one that only pauses.",
                                      names[i], duration_text(patience_with_brokers(side).count()), baseline_of(names),
                                      duration_text(patience_with_brokers(baseline).count())));
    }
  }
  return sentences;
}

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
    if (metric.per != "operation") {
      std::ranges::copy(compared_samples(run->measures, metric), std::back_inserter(all));
      continue;
    }
    for (std::size_t row = 0; row < run->measures.operations.asked.size(); ++row) {
      const auto sample = metric.sample(run->measures, row);
      if (sample) all.push_back({sample->value, run->measures.operations.asked[row].in_vain()});
    }
  }
  return measure::Censored(all);
}

}  // namespace kraftsim::report
