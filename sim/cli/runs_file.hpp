// The file of `sweep --keep`: a header line with the plan and the simulator, then one line for each run.
// Results of different simulators are never mixed, but any later build can report on a file.
#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "sim/cli/sweep_options.hpp"

namespace kraftsim::cli {

/// The file that a sweep resumes from and appends to.
class RunsFile {
 public:
  /// Adds the runs that the file already has to `points`. Throws OutputError, and leaves the file unchanged, if it
  /// belongs to another sweep or another simulator.
  RunsFile(const OutputFile& file, const Plan& plan, std::vector<Point>& points);
  /// Does not throw, because worker threads call it; see close().
  void add(std::size_t point, const scenario::RunResult& run);
  /// Throws OutputError if a run could not be written.
  void close() const;

 private:
  const OutputFile& file_;
  std::string error_;
};

struct MergedRuns {
  Plan plan;
  std::vector<Point> points;
  std::string recorded_by;  // the build that wrote the files; empty if it has this simulator
  std::vector<std::string> not_recorded;
};
/// Throws OutputError or ScenarioError.
[[nodiscard]] MergedRuns merge_files(const std::vector<std::string>& paths);

}  // namespace kraftsim::cli
