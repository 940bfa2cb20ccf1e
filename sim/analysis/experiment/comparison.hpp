// Comparison: designs against the first of them, over the same seeds: what is shown to be better or worse, how sure
// that is, and what else is different between them. Text, JSON and pages show this.
//
// A run without a failover is an outcome of its own, not a failover of 0 s. An interval that is open at the end of a
// run counts with its lower bound, and a finding is made only if it holds for every value above that bound.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "sim/analysis/experiment/compared_metrics.hpp"
#include "sim/analysis/experiment/contrast.hpp"
#include "sim/analysis/experiment/missing_metrics.hpp"
#include "sim/analysis/experiment/summary.hpp"
#include "sim/support/stats/paired.hpp"

namespace kraftsim::report {

/// By how much a design may be worse than the baseline: a share of the baseline's mean, or so much.
struct Limit {
  const measure::Metric* metric = nullptr;
  std::optional<double> share;
  double amount = 0;
  std::string text;  // as it was written: "unavailable_controller=10%"
};

struct Question {
  double matters = 0.1;                           // the least difference that is to be found, as a share of the mean
  std::vector<const measure::Metric*> metrics{};  // none: default_metrics()
  std::vector<Limit> limits{};
  std::vector<std::vector<std::string>> named{};  // by side: pointers to what is meant to differ
};

/// A run of a side that is worth a look, with the metric by which it is the worst.
struct WorstRun {
  std::size_t side = 0;
  const measure::Metric* metric = nullptr;
  std::uint64_t seed = 0;
};

/// How the runs of a side ended for the controller.
struct Outcomes {
  std::uint64_t failovers = 0;   // runs with one, and it was over
  std::uint64_t none = 0;        // nobody had to take over
  std::uint64_t unfinished = 0;  // no controller could act when the run ended
};

/// A design in one metric.
struct Versus {
  std::size_t side = 0;
  const measure::Metric* metric = nullptr;
  measure::Judged judged;
  std::string entry{};  // see compared_entries
};

struct LimitKept {
  std::size_t side = 0;
  std::string limit;
  std::optional<bool> held;
  scenario::ReasonCode why_undecided{};  // only if `held` is none
  std::vector<std::string> entries{};    // the `clients` entries that exceed it, or else that leave it undecided

  /// " for clients:orders"; empty without entries.
  [[nodiscard]] std::string entries_text() const;
};

[[nodiscard]] measure::Pairs pairs_of(const Summary& a, const Summary& b, const measure::Metric& metric,
                                      std::string_view entry = {});
/// Whether the design is within the limit. The whole interval, which misses with `error`, decides; none: it is on both
/// sides, there are too few pairs to say that a limit is kept, or lower bounds leave it undecided.
[[nodiscard]] std::optional<bool> held(const Limit& limit, const measure::Pairs& pairs, double error);

/// It passes only if it does for each of compared_entries. The result's `side` is left to the caller.
[[nodiscard]] LimitKept check_limit(const Summary& baseline, const Summary& variant, const Limit& limit, double error);

/// The distribution of one metric over all runs of one side.
struct MetricQuantiles {
  std::size_t side = 0;
  const measure::Metric* metric = nullptr;
  std::optional<Missing> missing{};
  std::uint64_t count = 0;
  std::optional<measure::Sample> p50{};
  std::optional<measure::Sample> p99{};
  std::string entry{};
};

struct Comparison {
  Question question;
  std::vector<const measure::Metric*> metrics;  // the requested or default ones, even if they cannot be compared
  std::vector<MetricQuantiles> quantiles;       // of these and their stages: by metric, entry and side
  std::vector<Outcomes> outcomes;  // by side
  std::vector<Versus> versus;      // by metric, entry and side; the baseline has none
  std::vector<LimitKept> limits;
  std::vector<std::vector<scenario::Contrast>> also_different;  // by side
  std::vector<measure::Metrics> differing;                      // by side: all that differ from the baseline in any run
  std::vector<measure::Look> looks;
  bool enough = false;
};

/// The default limit of a sequential comparison.
inline constexpr std::uint64_t kMostComparedSeeds = 1000;

/// At least two sides. `before`: the looks at fewer seeds of the same runs. `last`: see measure::judge.
[[nodiscard]] Comparison compare(const std::vector<Summary>& sides, const Question& question,
                                 std::vector<measure::Look> before = {}, bool last = true);
/// The finding for this side and metric; null if there is none. Without `entry`, the worst of all entries.
[[nodiscard]] const Versus* find_versus(const Comparison& comparison, std::size_t side, const measure::Metric& metric,
                                        std::optional<std::string_view> entry = {});
/// With which an interval of these results may miss, so that those of all looks together miss in 5 %.
[[nodiscard]] double error_of(const Comparison& comparison);

/// One for each side that has runs, by what is judged first.
[[nodiscard]] std::vector<WorstRun> worst_runs(const std::vector<Summary>& sides, const Comparison& comparison);

/// The samples of all runs of a side that it is compared by.
[[nodiscard]] measure::Censored compared_on(const Side& side, const measure::Metric& metric,
                                            std::string_view entry = {});

}  // namespace kraftsim::report
