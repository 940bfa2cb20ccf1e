// `sweep`: one scenario over many seeds, and over a grid of settings. What it prints depends on these alone, not on the
// number of jobs, on which of them was done first, or on how the work was divided among machines.
#include <algorithm>

#include <fmt/format.h>

#include "sim/cli/engine_options.hpp"
#include "sim/cli/exit_code.hpp"
#include "sim/cli/interrupt.hpp"
#include "sim/cli/many.hpp"
#include "sim/cli/runs_file.hpp"
#include "sim/cli/seed.hpp"
#include "sim/cli/sweep_options.hpp"
#include "sim/support/shell_word.hpp"

namespace kraftsim::cli {
namespace {

namespace po = boost::program_options;

struct Shard {
  std::uint64_t number = 1;
  std::uint64_t of = 1;
};

Shard parse_shard(const std::string& text) {
  const std::size_t slash = text.find('/');
  const std::uint64_t number = parse_seed(text.substr(0, slash)).value_or(Seed{0}).value;
  const std::uint64_t of = slash == std::string::npos ? 0 : parse_seed(text.substr(slash + 1)).value_or(Seed{0}).value;
  if (number < 1 || number > of || of > 1'000'000) {
    throw UsageError(fmt::format("--shard: expected I/N with 1 <= I <= N <= 1000000, such as 3/16, got '{}'", text));
  }
  return {number, of};
}

void sweep_options(Options& options) {
  add_grid_option(options);
  add_report_options(options);
  add_sweep_options(options);
  options.add_options()
      ("fail-fast", po::bool_switch(), "stop at the first seed with a violation")
      ("save,keep", po::value<std::string>()->value_name("FILE"),
       "save each result to this file, and skip the runs that it already contains")
      ("shard", po::value<std::string>()->value_name("I/N")->notifier([](const std::string& text) {
        static_cast<void>(parse_shard(text));
      }), "run only shard I of N; save it with --save and combine the shards with 'kraftsim merge'");
}

/// " --grid /cluster/controllers/count=3,5", as it was said.
std::string said(const Arguments& arguments, const char* option) {
  std::string text;
  if (arguments.count(option) == 0) return text;
  for (const std::string& one : arguments[option].as<std::vector<std::string>>()) {
    text += fmt::format(" --{} {}", option, scenario::shell_word(one));
  }
  return text;
}

/// The pieces that run together. --fail-fast ends at the first point with a violation, so each then runs alone.
std::vector<std::vector<Piece>> sweep_order(const std::vector<Piece>& pieces,
                                            const std::vector<const scenario::Scenario*>& scenarios, bool fail_fast) {
  if (!fail_fast) return report::group_variants(pieces, scenarios);
  std::vector<std::vector<Piece>> groups;
  for (const Piece& piece : pieces) groups.push_back({piece});
  return groups;
}

int sweep_main(const Arguments& arguments) {
  watch_for_interrupt();
  const Plan plan = plan_of(arguments);
  std::vector<Point> points = points_of(plan);
  const std::optional<OutputFile> keep = output(arguments, "save", OutputFile::Mode::kAppend);
  const Shard shard = arguments.count("shard") > 0 ? parse_shard(arguments["shard"].as<std::string>()) : Shard{};
  const std::optional<OutputFile> page = html(arguments);
  const std::optional<OutputFile> junit = output(arguments, "junit");
  const std::string command = fmt::format("kraftsim sweep {} --seeds {}{}{}{}{}{}", scenario::shell_word(plan.path),
                                          line(plan.seeds), said_coordination(arguments),
                                          engine_arguments(arguments), said(arguments, "set"), said(arguments, "grid"),
                                          plan.shuffle_ties ? " --shuffle-ties" : "");
  announce(arguments, command);
  for (const Point& point : points) {
    warn(arguments, point.scenario);
    if (!point.scenario.warnings.empty()) break;  // most are the same at every point
  }

  std::vector<const scenario::Scenario*> scenarios;
  for (const Point& point : points) scenarios.push_back(&point.scenario);
  prepare_engines(arguments, scenarios);
  prepare_jmx_table(arguments, points, /*runs_are_saved=*/keep.has_value());
  std::optional<RunsFile> file;
  if (keep) file.emplace(*keep, plan, points);
  const std::vector<Piece> missing = missing_of(shard_of(plan, shard.number, shard.of), points);
  std::uint64_t planned = 0;
  for (const Piece& piece : missing) planned += piece.seeds.count() * points[piece.point].scenario.coordination.size();
  std::uint64_t done = 0;
  bool stopped = false;
  std::optional<external::EngineError> engine_error;
  {
    Tally tally(planned, arguments);
    const bool fail_fast = flag(arguments, "fail-fast");
    for (const std::vector<Piece>& group : sweep_order(missing, scenarios, fail_fast)) {
      std::vector<const scenario::Scenario*> variants;
      for (const Piece& piece : group) variants.push_back(scenarios[piece.point]);
      const auto save = [&](std::size_t variant, const scenario::RunResult& run) {
        if (file) file->add(group[variant].point, run);
      };
      std::vector<scenario::SweepResult> results =
          sweep_all(variants, group.front().seeds, arguments, tally, fail_fast, save);
      stopped = results.front().interrupted;
      engine_error = results.front().engine_error;
      const bool failed = fail_fast && exit_code(results.front().runs) == kViolated;
      for (std::size_t variant = 0; variant < group.size(); ++variant) {
        done += results[variant].runs.size();
        add_runs(points[group[variant].point], std::move(results[variant].runs));
      }
      if (stopped || failed) break;
    }
  }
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
