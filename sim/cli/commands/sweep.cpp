// `sweep`: one scenario over many seeds, and over a grid of settings. What it prints depends on these alone, not on the
// number of jobs, on which of them was done first, or on how the work was divided among machines.
#include <fmt/format.h>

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
    throw UsageError(fmt::format("--shard {}: write a part and how many there are: 3/16", text));
  }
  return {number, of};
}

void sweep_options(Options& options) {
  add_grid_option(options);
  add_report_options(options);
  add_sweep_options(options);
  options.add_options()
      ("fail-fast", po::bool_switch(), "end with the first violated seed")
      ("keep", po::value<std::string>()->value_name("FILE"),
       "keep every run in this file; what it holds already is not run again")
      ("shard", po::value<std::string>()->value_name("I/N")->notifier([](const std::string& text) {
        static_cast<void>(parse_shard(text));
      }), "run one part of N; 'kraftsim merge' puts together what --keep has written");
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

int sweep_main(const Arguments& arguments) {
  watch_for_interrupt();
  const Plan plan = plan_of(arguments);
  std::vector<Point> points = points_of(plan);
  const std::optional<OutputFile> keep = output(arguments, "keep", OutputFile::Mode::kAppend);
  const Shard shard = arguments.count("shard") > 0 ? parse_shard(arguments["shard"].as<std::string>()) : Shard{};
  const std::optional<OutputFile> page = html(arguments);
  const std::string command = fmt::format("kraftsim sweep {} --seeds {}-{}{}{}{}{}", scenario::shell_word(plan.path),
                                          plan.seeds.first, plan.seeds.last, said_coordination(arguments),
                                          said(arguments, "set"), said(arguments, "grid"),
                                          plan.shuffle_ties ? " --shuffle-ties" : "");
  announce(arguments, command);
  for (const Point& point : points) {
    warn(arguments, point.scenario);
    if (!point.scenario.warnings.empty()) break;  // most are the same at every point
  }

  prepare_jmx_table(arguments, points, /*runs_are_saved=*/keep.has_value());
  std::optional<RunsFile> file;
  if (keep) file.emplace(*keep, plan, points);
  const std::vector<Piece> missing = missing_of(shard_of(plan, shard.number, shard.of), points);
  std::uint64_t planned = 0;
  for (const Piece& piece : missing) planned += piece.seeds.count() * points[piece.point].scenario.coordination.size();
  std::uint64_t done = 0;
  bool stopped = false;
  {
    Tally tally(planned, arguments);
    for (const Piece& piece : missing) {
      Point& point = points[piece.point];
      scenario::SweepResult result =
          sweep_all(point.scenario, piece.seeds, arguments, tally, flag(arguments, "fail-fast"),
                    [&](const scenario::RunResult& run) {
                      if (file) file->add(piece.point, run);
                    });
      done += result.runs.size();
      stopped = result.interrupted;
      const bool failed = exit_code(result.runs) == kViolated;
      add_runs(point, std::move(result.runs));
      if (stopped || (failed && flag(arguments, "fail-fast"))) break;
    }
  }
  const SweepReport result(plan, points);
  print(result.text(facts(arguments, stopped), arguments));
  if (page) page->write(result.page(command));
  if (file) file->close();
  if (stopped) {
    std::fprintf(stderr, "kraftsim: interrupted after %llu of %llu runs%s\n", static_cast<unsigned long long>(done),
                 static_cast<unsigned long long>(planned),
                 keep ? "; the same command goes on from there" : "");
    return kInterrupted;
  }
  return result.exit_code();
}

}  // namespace

Command sweep_command() {
  return {
      .name = "sweep",
      .summary = "run one scenario with many seeds and show quantiles",
      .operands = "FILE",
      .least = 1,
      .most = 1,
      .help = "Runs a scenario with each seed of a range on each of its coordinations. With --grid it does so for\n"
              "every combination of some settings, and shows a line for each. Ctrl-C keeps what has ended; with\n"
              "--keep the same command goes on from there.\n\n"
              "Expectations with \"over\": \"sweep\" are evaluated on all seeds together. A shard cannot pass them\n"
              "(exit code 4); 'kraftsim merge' evaluates them.\n\n"
              "  kraftsim sweep scenarios/election_leader_killed.json --seeds 1-1000\n"
              "  kraftsim sweep scenarios/demo.json --grid /cluster/controllers/count=3,5 --seeds 1-50\n"
              "  kraftsim sweep scenarios/crash_leader_60s_r3.json --seeds 1-100000 --jobs 2 --fail-fast\n"
              "  kraftsim sweep scenarios/demo.json --html sweep.html   (every run a dot, to look around in)\n"
              "  kraftsim sweep scenarios/demo.json --seeds 1-50 --table failovers > failovers.csv\n"
              "  kraftsim sweep scenarios/demo.json --seeds 1-1600 --shard 3/16 --keep part-3.runs",
      .options = sweep_options,
      .run = sweep_main,
  };
}

}  // namespace kraftsim::cli
