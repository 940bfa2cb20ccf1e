// Runs stand at their point by seed and coordination, whoever made them and when.
#include "sim/cli/sweep_options.hpp"

#include <algorithm>
#include <iterator>
#include <map>

#include <fmt/format.h>

#include "sim/cli/exit_code.hpp"
#include "sim/cli/many.hpp"
#include "sim/experiment/frame.hpp"
#include "sim/report/build.hpp"
#include "sim/report/data/csv.hpp"
#include "sim/report/html/page.hpp"
#include "sim/scenario/built_in.hpp"

namespace kraftsim::cli {
namespace {

namespace po = boost::program_options;
using scenario::RunResult;
using scenario::SeedRange;

Axis axis_of(const std::string& text) {
  const std::size_t equals = text.find('=');
  Axis axis;
  if (equals != std::string::npos) axis = {text.substr(0, equals), divided(text.substr(equals + 1))};
  if (axis.values.empty() || std::ranges::count(axis.values, "") > 0) {
    throw UsageError(fmt::format("--grid {}: write a JSON pointer and values, /cluster/controllers/count=3,5", text));
  }
  return axis;
}

std::size_t place_of(const scenario::Scenario& scenario, const RunResult& run) {
  return static_cast<std::size_t>(std::ranges::find(scenario.coordination, run.coordination) -
                                  scenario.coordination.begin());
}

}  // namespace

std::vector<std::string> divided(const std::string& text) {
  std::vector<std::string> values(1);
  int depth = 0;
  bool quoted = false;
  for (std::size_t i = 0; i < text.size(); ++i) {
    const char c = text[i];
    if (quoted && c == '\\' && i + 1 < text.size()) {
      values.back() += c;
      values.back() += text[++i];
      continue;
    }
    if (c == '"') quoted = !quoted;
    if (!quoted && (c == '[' || c == '{')) ++depth;
    if (!quoted && (c == ']' || c == '}')) --depth;
    if (c == ',' && !quoted && depth == 0) {
      values.emplace_back();
    } else {
      values.back() += c;
    }
  }
  return values;
}

void add_grid_option(Options& options) {
  options.add_options()(
      "grid",
      po::value<std::vector<std::string>>()->value_name("POINTER=A,B")->composing()->notifier(
          [](const std::vector<std::string>& all) {
            for (const std::string& text : all) static_cast<void>(axis_of(text));
          }),
      "try these values in one place of the scenario: --grid /cluster/controllers/count=3,5; may be repeated, and "
      "then every combination is tried");
}

Plan plan_of(const Arguments& arguments) {
  Plan plan;
  plan.path = operands(arguments).front();
  plan.text = scenario::scenario_text(plan.path);
  plan.settings = overrides(arguments);
  if (arguments.count("grid") > 0) {
    for (const std::string& text : arguments["grid"].as<std::vector<std::string>>()) plan.grid.push_back(axis_of(text));
  }
  plan.coordination = only(arguments);
  plan.shuffle_ties = flag(arguments, "shuffle-ties");
  plan.seeds = seeds(arguments);
  return plan;
}

std::vector<Point> points_of(const Plan& plan, bool side_files) {
  std::vector<std::string> pointers;
  for (const Axis& axis : plan.grid) pointers.push_back(axis.pointer);
  const std::vector<std::string> names = report::names_of(pointers);
  std::vector<std::vector<report::PointValue>> choices(1);
  for (std::size_t i = 0; i < plan.grid.size(); ++i) {
    std::vector<std::vector<report::PointValue>> more;
    for (const auto& choice : choices) {
      for (const std::string& value : plan.grid[i].values) {
        more.push_back(choice);
        more.back().push_back({names[i], pointers[i], value});
      }
    }
    choices = std::move(more);
  }
  std::vector<Point> points;
  for (const auto& choice : choices) {
    scenario::ReadOptions options{.overrides = plan.settings, .only = plan.coordination, .side_files = side_files};
    for (const report::PointValue& value : choice) options.overrides.push_back({value.pointer, value.value});
    points.push_back({.values = choice, .scenario = scenario::read_text(plan.text, plan.path, options)});
    if (plan.shuffle_ties) points.back().scenario.arguments += " --shuffle-ties";
  }
  return points;
}

void prepare_jmx_table(const Arguments& arguments, std::vector<Point>& points, bool runs_are_saved) {
  if (!wants_jmx_table(arguments)) return;
  if (!runs_are_saved) {
    for (Point& point : points) sample_jmx(point.scenario);
  } else if (std::ranges::any_of(points, [](const Point& point) { return point.scenario.jmx == kraft::Duration{}; })) {
    std::fputs("kraftsim: --table jmx: saved results have JMX samples only if the scenario sets \"jmx\"; run the sweep "
               "with --set /jmx=1s and a new --keep file\n",
               stderr);
  }
}

std::vector<Piece> shard_of(const Plan& plan, std::uint64_t number, std::uint64_t of) {
  std::uint64_t points = 1;
  for (const Axis& axis : plan.grid) points *= axis.values.size();
  const std::uint64_t seeds = plan.seeds.count();
  const std::uint64_t begin = seeds * points * (number - 1) / of;
  const std::uint64_t end = seeds * points * number / of;
  std::vector<Piece> pieces;
  for (std::uint64_t point = 0; point < points; ++point) {
    const std::uint64_t from = std::max(begin, point * seeds);
    const std::uint64_t to = std::min(end, (point + 1) * seeds);
    if (from >= to) continue;
    const std::uint64_t first = plan.seeds.first + (from - point * seeds);
    pieces.push_back({static_cast<std::size_t>(point), {first, first + (to - from) - 1}});
  }
  return pieces;
}

std::vector<Piece> missing_of(const std::vector<Piece>& pieces, const std::vector<Point>& points) {
  std::vector<Piece> missing;
  for (const Piece& piece : pieces) {
    const Point& point = points[piece.point];
    std::map<std::uint64_t, std::size_t> there;  // runs by seed
    for (const RunResult& run : point.result.runs) ++there[run.seed];
    std::uint64_t next = piece.seeds.first;
    bool over = false;
    for (const auto& [seed, runs] : there) {
      if (over || seed < next || seed > piece.seeds.last || runs < point.scenario.coordination.size()) continue;
      if (seed > next) missing.push_back({piece.point, {next, seed - 1}});
      over = seed == piece.seeds.last;
      next = seed + 1;
    }
    if (!over) missing.push_back({piece.point, {next, piece.seeds.last}});
  }
  return missing;
}

void add_runs(Point& point, std::vector<RunResult> runs) {
  const auto key = [&](const RunResult& run) { return std::pair(run.seed, place_of(point.scenario, run)); };
  std::vector<RunResult>& all = point.result.runs;
  std::ranges::move(runs, std::back_inserter(all));
  std::ranges::stable_sort(all, {}, key);
  all.erase(std::unique(all.begin(), all.end(), [&](const auto& a, const auto& b) { return key(a) == key(b); }),
            all.end());
}

void add_report_options(Options& options) {
  add_table_option(options);
  add_metric_option(options, "show this metric instead of the default ones; may be repeated");
}

SweepReport::SweepReport(const Plan& plan, const std::vector<Point>& points) : points_(points) {
  for (const Point& point : points) {
    for (report::Side& side : report::sides_of(point.scenario, point.result)) {
      side.point = point.values;
      side.complete = side.runs.size() == plan.seeds.count();
      sides_.push_back(std::move(side));
    }
  }
  summaries_ = summaries_of(sides_);
}

std::string SweepReport::page(const std::string& command) const { return report::page(summaries_, command); }

std::string SweepReport::text(report::SweepFacts facts, const Arguments& arguments) const {
  if (arguments.count("table") > 0) {
    std::string all;
    for (const Point& point : points_) {
      const std::string text = *table_text(arguments, point.result.runs, point.values);
      all += all.empty() ? text : text.substr(text.find('\n') + 1);
    }
    return all;
  }
  facts.metrics = chosen_metrics(arguments);
  switch (format(arguments)) {
    case Format::kText: return report::sweep_text(report::this_build(), facts, summaries_, text_options(arguments));
    case Format::kJson: return report::sweep_json(report::this_build(), facts, summaries_);
    case Format::kCsv: return facts.samples ? report::samples_csv(sides_, facts) : report::sweep_csv(summaries_, facts);
    case Format::kOpenMetrics:
    case Format::kPerfetto:
    case Format::kMermaid: break;
  }
  return {};
}

int SweepReport::exit_code() const {
  const int code = cli::exit_code(summaries_);
  const bool unmet = std::ranges::any_of(summaries_, [](const report::Summary& side) { return !side.unmet.empty(); });
  return code == kHeld && unmet ? kInconclusive : code;
}

}  // namespace kraftsim::cli
