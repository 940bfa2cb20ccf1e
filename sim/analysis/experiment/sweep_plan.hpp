// The plan of a sweep: everything that determines its runs. The first line of a file of saved results stores it.
// The command line and Python both expand grids and divide shards with these functions.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "sim/analysis/experiment/summary.hpp"
#include "sim/run/sweep.hpp"
#include "sim/scenario/reader.hpp"

namespace kraftsim::report {

/// Values to try in one place of the scenario.
struct Axis {
  std::string pointer;              // or a bare key that sets several
  std::vector<std::string> values;  // as --set takes them
};

/// All that a scenario is read from, apart from its profile and checkpoint.
struct ScenarioSource {
  std::string path;
  std::string text;
  std::vector<scenario::Override> settings;
};

struct Plan {
  ScenarioSource source;
  std::vector<Axis> grid;
  /// One for each point, if a program has built their scenarios; the axes then only name the points. Otherwise empty.
  /// Without a grid, these are the configurations of a comparison, which may set their own metadata mode.
  std::vector<ScenarioSource> point_sources;
  std::optional<scenario::Coordination> coordination;
  bool shuffle_ties = false;
  scenario::SeedList seeds;
};

/// Throws std::invalid_argument if an axis of a grid would replace a setting or an earlier axis. Both are pointers.
void expect_none_replaced(const std::vector<std::string>& settings, const std::vector<std::string>& axes);

/// Every combination of one index for each axis, given the numbers of their values. The last axis varies fastest.
[[nodiscard]] std::vector<std::vector<std::size_t>> grid_indices(const std::vector<std::size_t>& sizes);

/// The source of each point's scenario.
[[nodiscard]] std::vector<ScenarioSource> sources_of(const Plan& plan);

/// The values of the grid at each point.
[[nodiscard]] std::vector<std::vector<PointValue>> point_values(const Plan& plan);

/// One choice of values, and what came of its runs.
struct Point {
  std::vector<PointValue> values;
  scenario::Scenario scenario;
  scenario::SweepResult result{};
};
/// Every combination of the grid's values; without a grid one. `side_files` as in ReadOptions. Throws ScenarioError.
[[nodiscard]] std::vector<Point> points_of(const Plan& plan, bool side_files = true);

/// The seeds of one point from position `first` in the list of seeds up to, but not including, position `end`.
struct Piece {
  std::size_t point = 0;
  std::uint64_t first = 0;
  std::uint64_t end = 0;

  [[nodiscard]] std::uint64_t count() const { return end - first; }
};
/// The seeds of a piece. `all` is the list of seeds, in any order.
[[nodiscard]] std::vector<scenario::SeedRange> seeds_of(const Piece& piece, std::span<const scenario::SeedRange> all);

/// Part `number` of `of`, counted from 1. The default is the whole.
struct Shard {
  std::uint64_t number = 1;
  std::uint64_t of = 1;
};
/// Divides all points' seeds, one after the other. Each point has `seeds` of them. No piece is empty.
[[nodiscard]] std::vector<Piece> shard_of(std::size_t points, std::uint64_t seeds, Shard shard = {});
/// The seeds that have a run in every metadata mode of their point.
[[nodiscard]] std::vector<Piece> completed_of(const std::vector<Point>& points, const scenario::SeedList& seeds);
/// The parts of `wanted` that are not in `completed`, which is sorted by point and position.
[[nodiscard]] std::vector<Piece> missing_of(const std::vector<Piece>& wanted, const std::vector<Piece>& completed);
/// Groups the pieces that have the same seeds and can share their warm-up (scenario::sweep_variants), in the order of
/// their first pieces. `scenarios` are those of the points.
[[nodiscard]] std::vector<std::vector<Piece>> group_variants(const std::vector<Piece>& pieces,
                                                             const std::vector<const scenario::Scenario*>& scenarios);

/// In their places; what is there already stays.
void add_runs(Point& point, std::vector<scenario::RunResult> runs);

}  // namespace kraftsim::report
