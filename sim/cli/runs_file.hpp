// The results file of a sweep (results_file.hpp).
// Its header has the plan, and each later line has one run.
#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "sim/cli/results_file.hpp"
#include "sim/cli/sweep_options.hpp"

namespace kraftsim::cli {

/// Adds the runs that the file already has to `points`. Throws OutputError if it belongs to another sweep.
[[nodiscard]] ResultsFile open_runs_file(const OutputFile& file, const Plan& plan, std::vector<Point>& points);
/// The line of one run.
[[nodiscard]] std::string run_line(std::size_t point, const scenario::RunResult& run);

struct MergedRuns {
  Plan plan;
  std::vector<Point> points;
  std::string recorded_by;  // the build that wrote the files; empty if it has this simulator
  std::vector<std::string> not_recorded;
};
/// Throws OutputError or ScenarioError.
[[nodiscard]] MergedRuns merge_files(const std::vector<std::string>& paths);

}  // namespace kraftsim::cli
