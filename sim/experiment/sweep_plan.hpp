// The plan of a sweep: everything that determines its runs. The first line of a file of saved results stores it.
// The command line and Python both expand grids and divide shards with these functions.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "sim/experiment/summary.hpp"
#include "sim/run/sweep.hpp"
#include "sim/scenario/reader.hpp"

namespace kraftsim::report {

/// Values to try in one place of the scenario.
struct Axis {
  std::string pointer;              // or a bare key that sets several
  std::vector<std::string> values;  // as --set takes them
};

struct Plan {
  std::string path;
  std::string text;
  std::vector<scenario::Override> settings;
  std::vector<Axis> grid;
  std::optional<scenario::Coordination> coordination;
  bool shuffle_ties = false;
  scenario::SeedList seeds;
};

/// Every combination of one index for each axis, given the numbers of their values. The last axis varies fastest.
[[nodiscard]] std::vector<std::vector<std::size_t>> grid_indices(const std::vector<std::size_t>& sizes);

/// One choice of values, and what came of its runs.
struct Point {
  std::vector<PointValue> values;
  scenario::Scenario scenario;
  scenario::SweepResult result{};
};
/// Every combination of the grid's values; without a grid one. `side_files` as in ReadOptions. Throws ScenarioError.
[[nodiscard]] std::vector<Point> points_of(const Plan& plan, bool side_files = true);

/// Some seeds of one point.
struct Piece {
  std::size_t point = 0;
  scenario::SeedList seeds;
};
/// Part `number` of `of`, from 1, of all points' seeds one after the other.
[[nodiscard]] std::vector<Piece> shard_of(const Plan& plan, std::uint64_t number, std::uint64_t of);
/// The same by position: `seeds` of a piece are indices into the list of seeds, which has `seeds` entries.
[[nodiscard]] std::vector<Piece> shard_indices(std::size_t points, std::uint64_t seeds, std::uint64_t number,
                                               std::uint64_t of);
/// What is missing among the points' results, of these pieces. Each piece of the result is one range.
[[nodiscard]] std::vector<Piece> missing_of(const std::vector<Piece>& pieces, const std::vector<Point>& points);
/// Groups the pieces that have the same seeds and can share their warm-up (scenario::sweep_variants), in the order of
/// their first pieces. `scenarios` are those of the points.
[[nodiscard]] std::vector<std::vector<Piece>> group_variants(const std::vector<Piece>& pieces,
                                                             const std::vector<const scenario::Scenario*>& scenarios);

/// In their places; what is there already stays.
void add_runs(Point& point, std::vector<scenario::RunResult> runs);

}  // namespace kraftsim::report
