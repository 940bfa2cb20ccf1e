// Many runs from the command line: seeds, jobs, progress and Ctrl-C, for `sweep`, `compare` and `swarm`. The runs are
// made by sim/analysis/experiment/sweep_runner.hpp.
#pragma once

#include <atomic>
#include <cstdint>
#include <functional>

#include "sim/cli/common.hpp"
#include "sim/cli/progress.hpp"
#include "sim/cli/seed.hpp"
#include "sim/analysis/experiment/summary.hpp"
#include "sim/analysis/experiment/sweep_runner.hpp"

namespace kraftsim::cli {

/// --seeds. The help shows `said` as its default.
void add_seeds_option(Options& options, const Seeds& seeds, const char* said);
/// --seeds, --jobs, --samples, beside what `run` has.
void add_sweep_options(Options& options, const Seeds& seeds = {{1, 100}}, const char* said = "1-100");
/// --metric, with its help text.
void add_metric_option(Options& options, const char* what);
/// Throws UsageError.
[[nodiscard]] const measure::Metric& metric_named(const char* option, const std::string& name);
/// What --metric says.
[[nodiscard]] std::vector<const measure::Metric*> chosen_metrics(const Arguments& arguments);
[[nodiscard]] scenario::SeedList seed_list(const Arguments& arguments);
/// Throws UsageError if there are more than `most`.
[[nodiscard]] scenario::SeedList seed_list(const Arguments& arguments, std::uint64_t most);
/// What --jobs says.
[[nodiscard]] int jobs(const Arguments& arguments);

/// How far a command has come with all its runs, shown on stderr.
class Tally {
 public:
  Tally(std::uint64_t runs, const Arguments& arguments) : progress_("runs", runs, flag(arguments, "quiet")) {}
  void add(const scenario::RunResult& run);
  void show();

 private:
  Progress progress_;
  std::atomic<std::uint64_t> done_ = 0;
  std::atomic<std::uint64_t> violated_ = 0;
};

/// Applies --jobs and --shuffle-ties, counts the runs in `tally`, and stops at Ctrl-C.
[[nodiscard]] scenario::SweepResult sweep_all(const scenario::Scenario& scenario, const scenario::SeedList& seeds,
                                              const Arguments& arguments, Tally& tally);
}  // namespace kraftsim::cli
