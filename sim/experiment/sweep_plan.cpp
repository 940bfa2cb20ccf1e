// Grid expansion and sharding.
// The runs of a grid point are sorted by seed and coordination, whichever shard produced them.
#include "sim/experiment/sweep_plan.hpp"

#include <algorithm>
#include <iterator>
#include <map>
#include <utility>

#include "sim/experiment/frame.hpp"
#include "sim/run/variants.hpp"
#include "sim/scenario/names.hpp"

namespace kraftsim::report {
namespace {

using scenario::RunResult;

std::size_t place_of(const scenario::Scenario& scenario, const RunResult& run) {
  return static_cast<std::size_t>(std::ranges::find(scenario.coordination, run.coordination) -
                                  scenario.coordination.begin());
}

}  // namespace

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

std::vector<Point> points_of(const Plan& plan, bool side_files) {
  std::vector<std::string> pointers;
  std::vector<std::size_t> sizes;
  for (const Axis& axis : plan.grid) {
    pointers.push_back(scenario::setting_pointers(axis.pointer, "--grid").front());
    sizes.push_back(axis.values.size());
  }
  const std::vector<std::string> names = names_of(pointers);
  std::vector<Point> points;
  for (const auto& choice : grid_indices(sizes)) {
    scenario::ReadOptions options{.overrides = plan.settings, .only = plan.coordination, .side_files = side_files};
    std::vector<PointValue> values;
    for (std::size_t i = 0; i < choice.size(); ++i) {
      values.push_back({names[i], pointers[i], plan.grid[i].values[choice[i]]});
      std::ranges::move(scenario::setting_overrides(plan.grid[i].pointer, values.back().value, "--grid"),
                        std::back_inserter(options.overrides));
    }
    points.push_back({.values = std::move(values), .scenario = scenario::read_text(plan.text, plan.path, options)});
    if (plan.shuffle_ties) points.back().scenario.arguments += " --shuffle-ties";
  }
  return points;
}

std::vector<Piece> shard_indices(std::size_t points, std::uint64_t seeds, std::uint64_t number, std::uint64_t of) {
  const std::uint64_t begin = seeds * points * (number - 1) / of;
  const std::uint64_t end = seeds * points * number / of;
  std::vector<Piece> pieces;
  for (std::size_t point = 0; point < points; ++point) {
    const std::uint64_t offset = point * seeds;
    const std::uint64_t from = std::max(begin, offset);
    const std::uint64_t to = std::min(end, offset + seeds);
    if (from < to) pieces.push_back({point, {from - offset, to - offset - 1}});
  }
  return pieces;
}

std::vector<Piece> shard_of(const Plan& plan, std::uint64_t number, std::uint64_t of) {
  std::size_t points = 1;
  for (const Axis& axis : plan.grid) points *= axis.values.size();
  std::vector<Piece> pieces = shard_indices(points, plan.seeds.count(), number, of);
  for (Piece& piece : pieces) piece.seeds = plan.seeds.slice({piece.seeds.first, piece.seeds.last});
  return pieces;
}

std::vector<Piece> missing_of(const std::vector<Piece>& pieces, const std::vector<Point>& points) {
  std::vector<Piece> missing;
  for (const Piece& piece : pieces) {
    const Point& point = points[piece.point];
    std::map<std::uint64_t, std::size_t> there;  // runs by seed
    for (const RunResult& run : point.result.runs) ++there[run.seed];
    for (const scenario::SeedRange& range : piece.seeds.ranges()) {
      std::uint64_t next = range.first;
      bool over = false;
      for (const auto& [seed, runs] : there) {
        if (over || seed < next || seed > range.last || runs < point.scenario.coordination.size()) continue;
        if (seed > next) missing.push_back({piece.point, {next, seed - 1}});
        over = seed == range.last;
        next = seed + 1;
      }
      if (!over) missing.push_back({piece.point, {next, range.last}});
    }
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
      return other.seeds.first == piece.seeds.first && other.seeds.last == piece.seeds.last &&
             scenario::are_variants(*scenarios.at(other.point), *scenarios.at(piece.point));
    });
    (group == end ? groups.emplace_back() : *group).push_back(piece);
  }
  return groups;
}

void add_runs(Point& point, std::vector<RunResult> runs) {
  const auto key = [&](const RunResult& run) { return std::pair(run.seed, place_of(point.scenario, run)); };
  std::vector<RunResult>& all = point.result.runs;
  std::ranges::move(runs, std::back_inserter(all));
  std::ranges::stable_sort(all, {}, key);
  all.erase(std::unique(all.begin(), all.end(), [&](const auto& a, const auto& b) { return key(a) == key(b); }),
            all.end());
}

}  // namespace kraftsim::report
