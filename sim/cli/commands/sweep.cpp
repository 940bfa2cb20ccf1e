// `sweep`: one scenario over many seeds, and over a grid of settings. What it prints depends on these alone, not on the
// number of jobs, on which of them was done first, or on how the work was divided among machines.
#include <algorithm>

#include <fmt/format.h>

#include "sim/cli/engine_options.hpp"
#include "sim/cli/many.hpp"
#include "sim/cli/option_table.hpp"
#include "sim/cli/searching.hpp"
#include "sim/cli/sweep_options.hpp"
#include "sim/support/shell_word.hpp"

namespace kraftsim::cli {
namespace {

void sweep_options(Options& options) {
  add_grid_option(options);
  add_report_options(options);
  add_sweep_options(options);
  search::SweepSettings defaults;
  add_options(options, options_of(defaults));
  add_search_options(options);
}

int sweep_main(const Arguments& arguments) {
  const Plan plan = plan_of(arguments);
  search::SweepSearch sweep(plan, points_of(plan), read_settings<search::SweepSettings>(arguments));
  std::vector<Point>& points = sweep.points();
  SearchCommand search(arguments);
  const std::optional<OutputFile> page = html(arguments);
  const std::optional<OutputFile> junit = output(arguments, "junit");
  const std::string command = fmt::format(
      "kraftsim sweep {} --seeds {}{}{}{}{}{}{}", scenario::shell_word(plan.source.path), line(plan.seeds),
      said_coordination(arguments), engine_arguments(arguments), repeated_text(arguments, "set"),
      repeated_text(arguments, "grid"), repeated_text(arguments, "until"), plan.shuffle_ties ? " --shuffle-ties" : "");
  announce(arguments, command);
  for (const Point& point : points) {
    warn(arguments, point.scenario);
    if (!point.scenario.warnings.empty()) break;  // most are the same at every point
  }

  std::vector<const scenario::Scenario*> scenarios;
  scenarios.reserve(points.size());
  for (const Point& point : points) scenarios.push_back(&point.scenario);
  prepare_engines(arguments, scenarios);
  prepare_jmx_table(arguments, points, /*runs_are_saved=*/arguments.contains("save"));
  search.start(sweep);
  search.run();
  const auto has_runs = [](const Point& point) { return !point.result.runs.empty(); };
  if (search.engine_error() && std::ranges::none_of(points, has_runs))
    return report_engine_error(*search.engine_error());
  const SweepReport result(sweep, search.rule(), arguments);
  print(result.text());
  if (page) page->write(result.page(command));
  if (junit) junit->write(result.junit());
  // An interrupted sweep exits with 130 even if a run failed.
  return search.finish(lacks_runs(search.rule().ending) ? scenario::Verdict::kInconclusive : result.verdict());
}

}  // namespace

Command sweep_command() {
  return {
      .name = "sweep",
      .summary = "run a scenario with many seeds or parameter values and report quantiles",
      .operands = "FILE",
      .least = 1,
      .most = 1,
      .help =
          "Runs a scenario once for each seed in a range, in each of its metadata modes. With --grid, repeats\n"
          "this for every combination of the given parameter values and prints one row per combination.\n\n"
          "Ctrl-C reports the completed runs. If they were saved with --save, the same command resumes the\n"
          "sweep. The same applies if the Kafka engine fails (exit code 69).\n\n"
          "With --until, seeds are added until the given quantiles are precise enough in every metadata mode\n"
          "and at every grid point. --seeds is then the upper limit, by default 1-100000.\n\n"
          "Expectations with \"over\": \"sweep\" are evaluated across all seeds. A single shard cannot pass them\n"
          "(exit code 4); 'kraftsim merge' evaluates them.\n\n"
          "  kraftsim sweep election_leader_killed --seeds 1-1000\n"
          "  kraftsim sweep demo_like_for_like --grid /cluster/controllers/count=3,5 --seeds 1-50\n"
          "  kraftsim sweep crash_leader_60s_r3 --seeds 1-100000 --stop-at-first --junit report.xml\n"
          "  kraftsim sweep election_leader_killed --until controller_failover=10%\n"
          "  kraftsim sweep demo_like_for_like --html sweep.html   # interactive report with one point per run\n"
          "  kraftsim sweep demo_like_for_like --seeds 1-50 --table failovers > failovers.csv\n"
          "  kraftsim sweep demo_like_for_like --seeds 1-1600 --shard 3/16 --save part-3.runs",
      .options = sweep_options,
      .run = sweep_main,
      .takes_scenarios = true,
  };
}

}  // namespace kraftsim::cli
