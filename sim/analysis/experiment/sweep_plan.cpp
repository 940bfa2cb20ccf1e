// Grid expansion and sharding.
// The runs of a grid point are sorted by seed and coordination, whichever shard produced them.
#include "sim/analysis/experiment/sweep_plan.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <map>
#include <stdexcept>
#include <utility>

#include "sim/analysis/experiment/frame.hpp"
#include "sim/run/variants.hpp"
#include "sim/scenario/names.hpp"

namespace kraftsim::report {
namespace {

using scenario::RunResult;

std::size_t place_of(const scenario::Scenario& scenario, const RunResult& run) {
  return static_cast<std::size_t>(std::ranges::find(scenario.coordination, run.coordination) -
                                  scenario.coordination.begin());
}

std::uint64_t position_of(std::uint64_t seed, const scenario::SeedList& seeds) {
  std::uint64_t position = seed - seeds.first;
  for (const scenario::SeedRange& gap : seeds.gaps) position -= gap.last < seed ? gap.count() : 0;
  return position;
}

std::vector<std::size_t> axis_sizes(const Plan& plan) {
  std::vector<std::size_t> sizes;
  sizes.reserve(plan.grid.size());
  for (const Axis& axis : plan.grid) sizes.push_back(axis.values.size());
  return sizes;
}

}  // namespace

void expect_none_replaced(const std::vector<std::string>& settings, const std::vector<std::string>& axes) {
  std::vector<std::string> earlier = settings;
  for (const std::string& axis : axes) {
    for (const std::string& pointer : earlier) {
      if (pointer != axis && !pointer.starts_with(axis + "/")) continue;
      throw std::invalid_argument(fmt::format("expected each parameter once, got {} twice{}", pointer,
                                              pointer == axis ? "" : ", because it is part of " + axis));
    }
    earlier.push_back(axis);
  }
}

std::vector<std::vector<std::size_t>> grid_indices(const std::vector<std::size_t>& sizes) {
  std::vector<std::vector<std::size_t>> choices(1);
  for (const std::size_t size : sizes) {
    std::vector<std::vector<std::size_t>> more;
    for (const auto& choice : choices) {
      for (std::size_t index = 0; index < size; ++index) more.emplace_back(choice).push_back(index);
    }
    choices = std::move(more);
  }
  return choices;
}

std::vector<ScenarioSource> sources_of(const Plan& plan) {
  if (!plan.point_sources.empty()) return plan.point_sources;
  std::vector<ScenarioSource> sources;
  for (const auto& choice : grid_indices(axis_sizes(plan))) {
    sources.push_back(plan.source);
    for (std::size_t i = 0; i < choice.size(); ++i) {
      std::ranges::move(scenario::setting_overrides(plan.grid[i].pointer, plan.grid[i].values[choice[i]], "--grid"),
                        std::back_inserter(sources.back().settings));
    }
  }
  return sources;
}

std::vector<std::vector<PointValue>> point_values(const Plan& plan) {
  std::vector<std::string> pointers;
  pointers.reserve(plan.grid.size());
  for (const Axis& axis : plan.grid) {
    pointers.push_back(plan.point_sources.empty() ? scenario::setting_pointers(axis.pointer, "--grid").front()
                                                  : axis.pointer);
  }
  const std::vector<std::string> names = names_of(pointers);
  std::vector<std::vector<PointValue>> points;
  for (const auto& choice : grid_indices(axis_sizes(plan))) {
    std::vector<PointValue>& values = points.emplace_back();
    for (std::size_t i = 0; i < choice.size(); ++i)
      values.push_back({names[i], pointers[i], plan.grid[i].values[choice[i]]});
  }
  if (plan.grid.empty() && !plan.point_sources.empty()) points.resize(plan.point_sources.size());
  return points;
}

std::vector<Point> points_of(const Plan& plan, bool side_files) {
  const std::vector<ScenarioSource> sources = sources_of(plan);
  const bool has_variants = plan.grid.empty() && sources.size() > 1;
  std::vector<Point> points;
  for (std::vector<PointValue>& values : point_values(plan)) {
    const ScenarioSource& source = sources.at(points.size());
    scenario::ReadOptions options{.overrides = source.settings, .only = plan.coordination, .side_files = side_files};
    if (has_variants && std::ranges::count(source.settings, "/coordination", &scenario::Override::pointer) > 0)
      options.only.reset();
    points.push_back({.values = std::move(values), .scenario = scenario::read_text(source.text, source.path, options)});
    if (plan.shuffle_ties) points.back().scenario.arguments += " --shuffle-ties";
  }
  return points;
}

std::vector<scenario::SeedRange> seeds_of(const Piece& piece, std::span<const scenario::SeedRange> all) {
  std::vector<scenario::SeedRange> some;
  std::uint64_t offset = 0;
  for (const scenario::SeedRange& range : all) {
    const std::uint64_t from = std::max(piece.first, offset);
    const std::uint64_t to = std::min(piece.end, offset + range.count());
    if (from < to) some.push_back({range.first + (from - offset), range.first + (to - offset - 1)});
    offset += range.count();
  }
  return some;
}

std::vector<Piece> shard_of(std::size_t points, std::uint64_t seeds, Shard shard) {
  const std::uint64_t begin = seeds * points * (shard.number - 1) / shard.of;
  const std::uint64_t end = seeds * points * shard.number / shard.of;
  std::vector<Piece> pieces;
  for (std::size_t point = 0; point < points; ++point) {
    const std::uint64_t offset = point * seeds;
    const std::uint64_t from = std::max(begin, offset);
    const std::uint64_t to = std::min(end, offset + seeds);
    if (from < to) pieces.push_back({point, from - offset, to - offset});
  }
  return pieces;
}

std::vector<Piece> completed_of(const std::vector<Point>& points, const scenario::SeedList& seeds) {
  std::vector<Piece> completed;
  for (std::size_t point = 0; point < points.size(); ++point) {
    std::map<std::uint64_t, std::size_t> runs_by_seed;
    for (const RunResult& run : points[point].result.runs) ++runs_by_seed[run.seed];
    for (const auto& [seed, runs] : runs_by_seed) {
      const std::uint64_t position = position_of(seed, seeds);
      if (runs != points[point].scenario.coordination.size()) continue;
      const bool follows = !completed.empty() && completed.back().point == point && completed.back().end == position;
      (follows ? completed.back() : completed.emplace_back(Piece{point, position})).end = position + 1;
    }
  }
  return completed;
}

std::vector<Piece> missing_of(const std::vector<Piece>& wanted, const std::vector<Piece>& completed) {
  std::vector<Piece> missing;
  for (Piece rest : wanted) {
    for (const Piece& done : std::ranges::equal_range(completed, rest.point, {}, &Piece::point)) {
      if (done.end <= rest.first || done.first >= rest.end) continue;
      if (done.first > rest.first) missing.push_back({rest.point, rest.first, done.first});
      rest.first = done.end;
    }
    if (rest.first < rest.end) missing.push_back(rest);
  }
  return missing;
}

std::vector<std::vector<Piece>> group_variants(const std::vector<Piece>& pieces,
                                               const std::vector<const scenario::Scenario*>& scenarios) {
  constexpr std::ptrdiff_t kMostCompared = 64;  // of the latest groups, so that the cost is linear in the grid's size
  std::vector<std::vector<Piece>> groups;
  for (const Piece& piece : pieces) {
    const auto end = groups.rbegin() + std::min(std::ssize(groups), kMostCompared);
    const auto group = std::find_if(groups.rbegin(), end, [&](const std::vector<Piece>& members) {
      const Piece& other = members.front();
      return other.first == piece.first && other.end == piece.end &&
             scenario::are_variants(*scenarios.at(other.point), *scenarios.at(piece.point));
    });
    (group == end ? groups.emplace_back() : *group).push_back(piece);
  }
  return groups;
}

void add_runs(Point& point, std::vector<RunResult> runs) {
  const auto key = [&](const RunResult& run) { return std::pair(run.seed, place_of(point.scenario, run)); };
  std::vector<RunResult>& all = point.result.runs;
  std::ranges::stable_sort(runs, {}, key);
  std::ranges::move(runs, std::back_inserter(all));
  std::ranges::inplace_merge(all, all.end() - std::ssize(runs), {}, key);
  all.erase(std::unique(all.begin(), all.end(), [&](const auto& a, const auto& b) { return key(a) == key(b); }),
            all.end());
}

}  // namespace kraftsim::report
