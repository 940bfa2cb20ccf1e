// The parts of a run that several results have. Their scope needs the types that each comment names.
// `incident` reports a real cluster with the same timeline and failovers.
#pragma once

#include <span>
#include <vector>

#include "sim/analysis/experiment/fault_roles.hpp"
#include "sim/report/data/result.hpp"
#include "sim/run/run.hpp"

namespace kraftsim::report {

/// cluster::Reason and Measures.
[[nodiscard]] Fields timeout_fields();
/// measure::Entry and Measures.
[[nodiscard]] Fields timeline_fields();
/// measure::Failover, Measures and ReportedPhases. Each round also gets `of_round`.
[[nodiscard]] Fields failover_fields(const Fields& of_round = {});
struct ReportedPhases {
  std::vector<cluster::Phase> phases;
};
/// The tables "failovers" and "ensemble_failovers" of Measures.
[[nodiscard]] Fields failover_tables(const Fields& columns);
/// scenario::ExpectationResult.
[[nodiscard]] Fields expectation_fields();
/// measure::NotModelled.
[[nodiscard]] Fields not_modelled_fields();
/// RunResult: its verdict, and why it did not pass.
[[nodiscard]] Fields ending_fields();
/// cluster::ClusterSpec.
[[nodiscard]] Fields engine_fields();
/// RunResult, Measures and Scenario: the engine, its builds and the known bugs.
[[nodiscard]] Fields engine_run_fields();
/// SidesDiffer.
[[nodiscard]] Fields different_roles_fields();
[[nodiscard]] Named<std::uint64_t> marker_counts(const check::MarkerCounts& counts);

/// The median and the 99th percentile of Percentiles, each as a value or as a lower bound.
struct Percentiles {
  std::optional<measure::Sample> p50;
  std::optional<measure::Sample> p99;
};
[[nodiscard]] Fields percentile_fields();

}  // namespace kraftsim::report
