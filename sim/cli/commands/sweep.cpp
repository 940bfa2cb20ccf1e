// `sweep`: one scenario over many seeds, and over a grid of settings. What it prints depends on these alone, not on the
// number of jobs, on which of them was done first, or on how the work was divided among machines.
#include <algorithm>

#include <fmt/format.h>

#include "sim/cli/engine_options.hpp"
#include "sim/cli/exit_code.hpp"
#include "sim/cli/interrupt.hpp"
#include "sim/cli/many.hpp"
#include "sim/cli/runs_file.hpp"
#include "sim/cli/sweep_options.hpp"
#include "sim/support/shell_word.hpp"

namespace kraftsim::cli {
namespace {

namespace po = boost::program_options;

void sweep_options(Options& options) {
  add_grid_option(options);
  add_report_options(options);
  add_sweep_options(options);
  options.add_options()("fail-fast", po::bool_switch(), "stop at the first seed with a violation");
  add_shard_options(options);
}

/// " --grid /cluster/controllers/count=3,5", as it was said.
std::string said(const Arguments& arguments, const char* option) {
  std::string text;
  if (!arguments.contains(option)) return text;
  for (const std::string& one : arguments[option].as<std::vector<std::string>>()) {
    text += fmt::format(" --{} {}", option, scenario::shell_word(one));
  }
  return text;
}

int sweep_main(const Arguments& arguments) {
  watch_for_interrupt();
  const Plan plan = plan_of(arguments);
  std::vector<Point> points = points_of(plan);
  const std::optional<OutputFile> keep = output(arguments, "save", OutputFile::Mode::kAppend);
  const std::optional<OutputFile> page = html(arguments);
  const std::optional<OutputFile> junit = output(arguments, "junit");
  const std::string command =
      fmt::format("kraftsim sweep {} --seeds {}{}{}{}{}{}", scenario::shell_word(plan.path), line(plan.seeds),
                  said_coordination(arguments), engine_arguments(arguments), said(arguments, "set"),
                  said(arguments, "grid"), plan.shuffle_ties ? " --shuffle-ties" : "");
  announce(arguments, command);
  for (const Point& point : points) {
    warn(arguments, point.scenario);
    if (!point.scenario.warnings.empty()) break;  // most are the same at every point
  }

  std::vector<const scenario::Scenario*> scenarios;
  scenarios.reserve(points.size());
  for (const Point& point : points) scenarios.push_back(&point.scenario);
  prepare_engines(arguments, scenarios);
  prepare_jmx_table(arguments, points, /*runs_are_saved=*/keep.has_value());
  std::optional<ResultsFile> file;
  if (keep) file.emplace(open_runs_file(*keep, plan, points));
  const std::vector<Piece> missing =
      missing_of(shard_of(points.size(), plan.seeds.count(), shard(arguments)), completed_of(points, plan.seeds));
  std::uint64_t planned = 0;
  for (const Piece& piece : missing) planned += piece.count() * points[piece.point].scenario.coordination.size();
  std::uint64_t done = 0;
  const auto [stopped, engine_error] = [&] {
    Tally tally(planned, arguments);
    report::SweepRunner runner = sweep_runner(arguments, tally);
    runner.options.fail_fast = flag(arguments, "fail-fast");
    runner.on_run = [&](std::size_t point, const scenario::RunResult& run) {
      tally.add(run);
      if (file) file->append(run_line(point, run));
    };
    runner.on_batch = [&](const Piece& batch, scenario::SweepResult result) {
      done += result.runs.size();
      add_runs(points[batch.point], std::move(result.runs));
    };
    return run_pieces(scenarios, plan.seeds.ranges(), missing, runner);
  }();
  const auto has_runs = [](const Point& point) { return !point.result.runs.empty(); };
  if (engine_failed(engine_error) && std::ranges::none_of(points, has_runs)) return report_engine_error(*engine_error);
  const SweepReport result(plan, points);
  print(result.text(facts(arguments, stopped), arguments));
  if (page) page->write(result.page(command, stopped, arguments));
  if (junit) junit->write(result.junit(stopped ? fmt::format("stopped after {} of {} runs", done, planned) : ""));
  if (file) file->close();
  if (stopped) {
    const std::string progress =
        fmt::format("after {} of {} runs{}", done, planned, keep ? "; repeat the command to resume" : "");
    if (engine_failed(engine_error)) return report_engine_error(*engine_error, "the sweep stopped " + progress);
    std::fprintf(stderr, "kraftsim: interrupted %s\n", progress.c_str());
    return kInterrupted;
  }
  return result.exit_code();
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
          "Expectations with \"over\": \"sweep\" are evaluated across all seeds. A single shard cannot pass them\n"
          "(exit code 4); 'kraftsim merge' evaluates them.\n\n"
          "  kraftsim sweep election_leader_killed --seeds 1-1000\n"
          "  kraftsim sweep demo_like_for_like --grid /cluster/controllers/count=3,5 --seeds 1-50\n"
          "  kraftsim sweep crash_leader_60s_r3 --seeds 1-100000 --fail-fast --junit report.xml\n"
          "  kraftsim sweep demo_like_for_like --html sweep.html   # interactive report with one point per run\n"
          "  kraftsim sweep demo_like_for_like --seeds 1-50 --table failovers > failovers.csv\n"
          "  kraftsim sweep demo_like_for_like --seeds 1-1600 --shard 3/16 --save part-3.runs",
      .options = sweep_options,
      .run = sweep_main,
      .takes_scenarios = true,
  };
}

}  // namespace kraftsim::cli
