// Text results, for people: what a run was like, phase by phase; many runs; two coordinations side by side.
//
// The seed comes first, a failure ends with the command that reproduces it, numbers that are no samples are not shown
// as zeros. Plain ASCII; what a colour says is also said in words.
#pragma once

#include <string>
#include <vector>

#include "sim/analysis/experiment/comparison.hpp"
#include "sim/analysis/experiment/summary.hpp"
#include "sim/support/build.hpp"
#include "sim/report/sweep_facts.hpp"
#include "sim/report/text/trade_offs.hpp"
#include "sim/report/text/values.hpp"
#include "sim/support/layout.hpp"

namespace kraftsim::report {

struct TextOptions {
  bool colour = false;
  bool verbose = false;  // also print every metric and timeline entry, the statistical method and coverage markers
};

[[nodiscard]] std::string run_text(const Build& build, const scenario::Scenario& scenario,
                                   const std::vector<scenario::RunResult>& runs, const TextOptions& options);
/// One indented line for each expectation of the run.
[[nodiscard]] std::string expectations_text(const scenario::RunResult& run, const Paint& paint);
[[nodiscard]] std::string sweep_text(const Build& build, const SweepFacts& facts, const std::vector<Summary>& sides,
                                     const TextOptions& options);
/// The part of it that shows the points of a grid.
[[nodiscard]] std::string grid_text(const SweepFacts& facts, const std::vector<Summary>& sides, const Paint& paint);
/// What `make demo` prints.
[[nodiscard]] std::string compare_text(const Build& build, const SweepFacts& facts, const std::vector<Summary>& sides,
                                       const Comparison& comparison, const TextOptions& options);
/// The part of it that says which design is better.
[[nodiscard]] std::string side_by_side_text(const std::vector<Summary>& sides, const Comparison& comparison,
                                            const TextOptions& options);

/// What to say of a run that did not hold: what broke, when, and how to see it again.
[[nodiscard]] std::string failure_text(const Build& build, const scenario::Scenario& scenario,
                                       const scenario::RunResult& run, const TextOptions& options);

}  // namespace kraftsim::report
