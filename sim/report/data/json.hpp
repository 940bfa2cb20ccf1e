// JSON results of run, sweep and compare: an object each, described by result.schema.json beside this file.
//
// Stable from the first release: keys keep their order and their meaning, new ones may come. Durations are integer
// nanoseconds of simulated time, seeds are strings (they exceed what a browser's numbers hold), digests are 16 hex
// digits, and what did not happen is null.
#pragma once

#include <algorithm>
#include <string>
#include <vector>

#include "sim/experiment/comparison.hpp"
#include "sim/experiment/summary.hpp"
#include "sim/report/build.hpp"
#include "sim/support/document.hpp"

namespace kraftsim::report {

/// `run`: one object, one entry of "runs" per coordination. All runs have the same seed.
[[nodiscard]] std::string run_json(const Build& build, const scenario::Scenario& scenario,
                                   const std::vector<scenario::RunResult>& runs);

/// The "reasons" of an entry of the event narrative.
[[nodiscard]] scenario::Document reasons_json(const std::vector<cluster::Reason>& reasons,
                                              cluster::Naming naming);

/// One item of a run's "failovers", with these phases.
[[nodiscard]] scenario::Document failover_json(const measure::Failover& failover, cluster::Naming naming,
                                               std::span<const cluster::Phase> phases_told);
/// A run's "story".
[[nodiscard]] scenario::Document story_json(const measure::Measures& measures);

/// {"first", "last"}, and "list" if not all seeds between them are included.
[[nodiscard]] scenario::Document seeds_json(const scenario::SeedList& seeds);

struct SweepFacts {
  scenario::SeedList seeds;
  scenario::PassRule rule{};
  bool samples = false;  // with the raw lists, run by run
  std::string recorded_by{};  // the build that made the runs, if its simulator is not this one
  std::optional<bool> is_precise{};  // whether it reached its target precision, if it had one
  std::vector<const measure::Metric*> metrics{};  // that were asked for; none: the default of each format

  [[nodiscard]] bool shows(const measure::Metric& metric) const {
    return metrics.empty() || std::ranges::count(metrics, measure::find_metric(metric.name)) > 0;
  }
};
/// `sweep`: one entry of "sides" per side.
[[nodiscard]] std::string sweep_json(const Build& build, const SweepFacts& facts,
                                     const std::vector<Summary>& sides);
/// `compare`: the same, "differences" of the second side from the first in every metric, and "comparison": what was
/// found of each design.
[[nodiscard]] std::string compare_json(const Build& build, const SweepFacts& facts,
                                       const std::vector<Summary>& sides, const Comparison& comparison);
/// What stands under "comparison".
[[nodiscard]] scenario::Document comparison_json(const std::vector<Summary>& sides, const Comparison& comparison);

/// The schema of these objects (JSON Schema, draft 2020-12), made from the tables of phases and metrics.
[[nodiscard]] std::string result_schema();

}  // namespace kraftsim::report
