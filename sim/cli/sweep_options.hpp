// Plan: everything that decides what a sweep runs, as the options say it and as the first line of a file of kept runs
// has it: `kraftsim merge` knows nothing else.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "sim/cli/common.hpp"
#include "sim/experiment/summary.hpp"
#include "sim/report/data/json.hpp"
#include "sim/run/sweep.hpp"

namespace kraftsim::cli {

/// Values to try in one place of the scenario.
struct Axis {
  std::string pointer;
  std::vector<std::string> values;  // as --set takes them
};

struct Plan {
  std::string path;
  std::string text;
  std::vector<scenario::Override> settings;
  std::vector<Axis> grid;
  std::optional<scenario::Coordination> coordination;
  bool shuffle_ties = false;
  scenario::SeedRange seeds;
};

/// At the commas outside of lists, objects and quotes.
[[nodiscard]] std::vector<std::string> divided(const std::string& text);
/// --grid.
void add_grid_option(Options& options);
/// Throws UsageError or ScenarioError.
[[nodiscard]] Plan plan_of(const Arguments& arguments);

/// One choice of values, and what came of its runs.
struct Point {
  std::vector<report::PointValue> values;
  scenario::Scenario scenario;
  scenario::SweepResult result{};
};
/// Every combination of the grid's values; without a grid one. `side_files` as in ReadOptions. Throws ScenarioError.
[[nodiscard]] std::vector<Point> points_of(const Plan& plan, bool side_files = true);
/// For --table jmx: turns sampling on, unless the runs are saved. Those have only the samples that their scenario asks
/// for, and a note says so.
void prepare_jmx_table(const Arguments& arguments, std::vector<Point>& points, bool runs_are_saved);

/// Some seeds of one point.
struct Piece {
  std::size_t point = 0;
  scenario::SeedRange seeds;
};
/// Part `number` of `of`, from 1, of all points' seeds one after the other.
[[nodiscard]] std::vector<Piece> shard_of(const Plan& plan, std::uint64_t number, std::uint64_t of);
/// What is missing among the points' results, of these pieces.
[[nodiscard]] std::vector<Piece> missing_of(const std::vector<Piece>& pieces, const std::vector<Point>& points);

/// In their places; what is there already stays.
void add_runs(Point& point, std::vector<scenario::RunResult> runs);

/// --table and --metric, which sweep and merge share.
void add_report_options(Options& options);

/// The reports of a sweep. `points` must outlive it.
class SweepReport {
 public:
  SweepReport(const Plan& plan, const std::vector<Point>& points);
  SweepReport(const SweepReport&) = delete;
  SweepReport& operator=(const SweepReport&) = delete;

  /// As --table, --metric, --format and --samples want it.
  [[nodiscard]] std::string text(report::SweepFacts facts, const Arguments& arguments) const;
  /// `command` makes these runs again.
  [[nodiscard]] std::string page(const std::string& command) const;
  /// Also `inconclusive` if a marker that the scenario asks for was never met.
  [[nodiscard]] int exit_code() const;

 private:
  const std::vector<Point>& points_;
  std::vector<report::Side> sides_;
  std::vector<report::Summary> summaries_;
};

}  // namespace kraftsim::cli
