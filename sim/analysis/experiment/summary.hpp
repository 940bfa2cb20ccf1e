// Summary: what text, JSON and CSV say of many runs, computed once. A side is the runs of one coordination under one
// scenario; comparing means two sides whose runs are paired by seed.
//
// Samples of all runs of a side are pooled for quantiles. A paired difference takes one number per seed and side, the
// mean of that run's samples, so that a run with many batches weighs as much as one with few; seeds with a sample on
// one side only make no pair.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "sim/analysis/experiment/caveats.hpp"
#include "sim/analysis/experiment/entries.hpp"
#include "sim/analysis/experiment/fault_roles.hpp"
#include "sim/analysis/experiment/run_values.hpp"
#include "sim/observe/measure/catalogue/metrics.hpp"
#include "sim/run/pass_rule.hpp"
#include "sim/run/run.hpp"
#include "sim/run/sweep.hpp"
#include "sim/scenario/scenario.hpp"
#include "sim/support/stats/paired.hpp"
#include "sim/support/stats/statistics.hpp"
#include "sim/support/document.hpp"

namespace kraftsim::report {

/// A value that a grid varies, at one of its points.
struct PointValue {
  std::string name;     // of its column
  std::string pointer;  // where it stands in the scenario
  std::string value;    // as it was written

  [[nodiscard]] scenario::Document json() const { return scenario::setting_value(value); }
};

struct Side {
  std::string label;
  const scenario::Scenario* scenario = nullptr;
  cluster::Coordination coordination{};
  std::vector<const scenario::RunResult*> runs;  // ascending by seed
  std::vector<PointValue> point{};               // of a grid
  bool complete = true;                          // it has a run for every seed of the sweep
};
/// One side per coordination of the scenario. Scenario and result must outlive the sides.
[[nodiscard]] std::vector<Side> sides_of(const scenario::Scenario& scenario, const scenario::SweepResult& result);

/// "KRaft", or what the side is called where the coordination does not tell it from others.
[[nodiscard]] std::string title_of(const Side& side);
/// The title with the values of the grid: "KRaft, count 5".
[[nodiscard]] std::string label_of(const Side& side);

/// A mean as files have it: whole from 1,000 on, else with up to six decimals.
[[nodiscard]] std::string mean_data(double mean);

/// The one command that does this run again.
[[nodiscard]] std::string reproduce_line(const scenario::Scenario& scenario, const scenario::RunResult& run);
/// The same for one seed of a side.
[[nodiscard]] std::string reproduce_line(const Side& side, std::uint64_t seed);

struct Verdicts {
  std::uint64_t held = 0;
  std::uint64_t violated = 0;
  std::uint64_t inconclusive = 0;
  scenario::Doubts reasons{};  // of the inconclusive runs

  void add(scenario::Verdict verdict, const scenario::InconclusiveReason& reason);
};

/// The samples of one metric on one side.
struct Samples {
  const measure::Metric* metric = nullptr;
  measure::Sorted all;         // Metric::samples
  measure::Censored observed;  // Metric::observed: with the waits that had not ended, as lower bounds
  bool recorded = true;        // false: saved results lack this metric
  std::string entry{};         // empty: the whole run (entries.hpp)
  /// Of a metric that has rows for each `clients` entry, if several have samples.
  std::vector<Samples> entries{};
  bool is_mean_exact = false;  // although some samples may be open; see measure::lacks_only_tail

  /// The samples of that entry if they are listed, and otherwise these.
  [[nodiscard]] const Samples& of(std::string_view name) const;
};

/// A statistic of the observed samples that is only a lower bound.
struct AtLeast {
  std::string_view statistic;   // "mean", "p50", "p90", "p99", "max"
  std::optional<double> bound;  // none: the statistic is exact
};
[[nodiscard]] std::vector<AtLeast> lower_bounds_of(const Samples& samples);

/// How often a kind of thing happened on one side.
struct Happened {
  measure::Kind kind{};
  std::uint64_t runs = 0;                 // in which it did
  std::uint64_t times = 0;                // over all runs
  std::optional<kraft::Duration> longest;  // of what lasts
  std::uint64_t worst_seed = 0;           // where it lasted longest, or happened most often
  std::uint64_t open = 0;                 // times that it had not ended: `longest` is then a lower bound
};

struct Summary {
  const Side* side = nullptr;
  Verdicts verdicts;
  check::MarkerCounts markers{};      // over all runs
  std::vector<check::Marker> unmet;   // of those that the scenario says its runs meet
  std::uint64_t events = 0;
  std::uint64_t digest = 0;      // over the digests of all runs, in order
  std::vector<Happened> happened;  // what did, in the order of the kinds
  std::vector<Samples> metrics;  // one per row of measure::metrics()
  std::vector<RunValues> values;  // one per run, ascending by seed
  std::vector<Caveat> caveats;
  std::vector<RolesHit> roles;                     // of all runs
  std::vector<scenario::ExpectationResult> expect;  // those over the whole sweep
  [[nodiscard]] const Samples& of(std::string_view metric) const;
  [[nodiscard]] const measure::Sorted& operator[](std::string_view metric) const { return of(metric).all; }
  /// Of the runs and of the expectations over the sweep.
  [[nodiscard]] scenario::Evidence evidence() const;
};
[[nodiscard]] Summary summarise(const Side& side);
/// The sides must outlive the result.
[[nodiscard]] std::vector<Summary> summarise(const std::vector<Side>& sides);
/// Of all runs, expectations and required coverage markers. Each side must pass by itself.
[[nodiscard]] scenario::Conclusion sweep_conclusion(const std::vector<Summary>& sides, const scenario::PassRule& rule);
/// Summary::unmet.
[[nodiscard]] std::vector<check::Marker> unmet_markers(const Side& side, const check::MarkerCounts& hits);
/// Of runs, a side's; of sides, a sweep's: in order.
[[nodiscard]] std::uint64_t digest_of(std::span<const std::uint64_t> digests);
/// The one digest of a sweep, however its runs were divided.
[[nodiscard]] std::uint64_t digest_of(const std::vector<Summary>& sides);

/// The entries for which some run of the side has a value of the metric.
[[nodiscard]] std::vector<std::string> entries_with(const Summary& side, const measure::Metric& metric);
/// Those that Samples::entries lists.
[[nodiscard]] std::vector<std::string> listed_entries(const Summary& side, const measure::Metric& metric);
/// What is compared in a metric: each entry of the baseline if any side has several, and the empty name for the whole
/// run unless the metric exists only for each entry.
[[nodiscard]] std::vector<std::string> compared_entries(const Summary& baseline, std::span<const Summary> variants,
                                                        const measure::Metric& metric);

/// Of the compared entry whose mean grows most.
struct Difference {
  std::uint64_t pairs = 0;
  std::optional<measure::Estimate> mean;  // of b - a
  std::optional<double> ks;               // between the pooled samples
  std::uint64_t open = 0;                 // seeds in which a side has a lower bound: `mean` is then not exact
  std::string entry{};
};
/// `error`: how often the interval may miss.
[[nodiscard]] Difference difference(const Summary& a, const Summary& b, const measure::Metric& metric,
                                    double error = 0.05);
/// The same without `ks`. It reads only Summary::values.
[[nodiscard]] Difference mean_difference(const Summary& a, const Summary& b, const measure::Metric& metric,
                                         double error);

/// "KRaft", "ZooKeeper".
[[nodiscard]] std::string title(cluster::Coordination coordination);
/// The phases of the ZooKeeper ensemble's own failover.
[[nodiscard]] std::span<const cluster::Phase> ensemble_phases();
/// The phases of a coordination, in the order in which they are reported.
[[nodiscard]] std::vector<cluster::Phase> phases_of(cluster::Coordination coordination);

/// "kraftsim", preceded by the variable that selects this program as the engine unless it is empty.
[[nodiscard]] std::string command_name(const std::string& engine_program);

}  // namespace kraftsim::report
