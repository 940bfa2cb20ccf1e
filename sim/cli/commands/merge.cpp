// `merge`: the report of a sweep, a swarm or an exploration that was divided.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include "sim/cli/exit_code.hpp"
#include "sim/cli/exploration_results.hpp"
#include "sim/cli/runs_file.hpp"
#include "sim/cli/swarm_results.hpp"
#include "sim/cli/sweep_options.hpp"

namespace kraftsim::cli {
namespace {

void merge_options(Options& options) {
  add_report_options(options);
  add_html_option(options);
  options.add_options()("samples", boost::program_options::bool_switch(),
                        "include individual samples in JSON and CSV output");
  add_result_options(options, 3);
}

/// Lists the first of the missing seeds, and returns the exit code of a merge whose runs alone would give `code`.
int report_missing(const std::vector<std::string>& missing, int code) {
  constexpr std::size_t kMostNamed = 10;
  for (std::size_t i = 0; i < missing.size() && i < kMostNamed; ++i) {
    std::fputs(fmt::format("kraftsim: missing seeds {}\n", missing[i]).c_str(), stderr);
  }
  return code == kHeld && !missing.empty() ? kInconclusive : code;
}

void expect_no_sweep_options(const Arguments& arguments, std::string_view found) {
  if (arguments.contains("table") || arguments.contains("metric") || flag(arguments, "samples") ||
      format(arguments) == Format::kCsv) {
    throw UsageError(
        fmt::format("--table, --metric, --samples and --format csv: expected the files of a sweep, got {}", found));
  }
}

int merge_exploration(const Arguments& arguments) {
  expect_no_sweep_options(arguments, "an exploration's");
  const report::exploration::Report merged = merge_exploration_files(operands(arguments));
  print_exploration(merged, arguments, output(arguments, "junit"), html(arguments));
  return exit_code(verdict(merged));
}

int merge_swarm(const Arguments& arguments) {
  expect_no_sweep_options(arguments, "a swarm's");
  auto [facts, parts] = merge_swarm_files(operands(arguments));
  if (const ResultsOrigin origin = read_origin(operands(arguments).front());
      origin.simulator != report::simulator_id()) {
    announce(arguments, fmt::format("note: these runs were recorded by kraftsim {}; the simulator differs in this "
                                    "version, so rerunning a seed may give a different result",
                                    origin.build));
  }
  std::vector<std::string> missing;
  for (const scenario::Positions& gap : parts.missing({0, facts.seeds.count()})) {
    missing.push_back(line(facts.seeds.slice({gap.first, gap.end - 1})));
  }
  scenario::SwarmResult result = parts.sum();
  if (!missing.empty()) facts.rule.ending = scenario::Ending::kPartsMissing;
  print_swarm(facts, result, arguments, output(arguments, "junit"));
  return report_missing(missing, exit_code(result.conclusion(facts.rule).verdict));
}

int merge_sweep(const Arguments& arguments) {
  auto [plan, points, recorded_by, not_recorded] = merge_files(operands(arguments));
  const std::optional<OutputFile> junit = output(arguments, "junit");
  prepare_jmx_table(arguments, points, /*runs_are_saved=*/true);
  std::vector<std::string> missing;
  for (const Piece& piece :
       missing_of(report::shard_of(points.size(), plan.seeds.count()), completed_of(points, plan.seeds))) {
    missing.push_back(line(plan.seeds.slice({piece.first, piece.end - 1})));
    for (const report::PointValue& value : points[piece.point].values) {
      missing.back() += fmt::format(" {}={}", value.pointer, value.value);
    }
  }
  if (!not_recorded.empty()) {
    announce(arguments,
             fmt::format("note: not recorded by kraftsim {}: {}", recorded_by, fmt::join(not_recorded, ", ")));
  }
  const SweepReport result(plan, points);
  print(
      result.text({.seeds = plan.seeds,
                   .rule = {.ending = missing.empty() ? scenario::Ending::kComplete : scenario::Ending::kPartsMissing},
                   .samples = flag(arguments, "samples"),
                   .recorded_by = recorded_by},
                  arguments));
  if (junit) junit->write(result.junit(missing.empty() ? "" : "seeds are missing"));
  return report_missing(missing, result.exit_code());
}

int merge_main(const Arguments& arguments) {
  const ResultsKind kind = read_origin(operands(arguments).front()).kind;
  if (kind == ResultsKind::kExploration) return merge_exploration(arguments);
  if (arguments.contains("html")) throw UsageError("--html: expected the files of an exploration");
  return kind == ResultsKind::kSwarm ? merge_swarm(arguments) : merge_sweep(arguments);
}

}  // namespace

Command merge_command() {
  return {
      .name = "merge",
      .summary = "combine the shards of a sweep, swarm or exploration",
      .operands = "FILE...",
      .least = 1,
      .most = kManyFiles,
      .help =
          "Reads the results that 'kraftsim sweep --save' saved for each --shard, and prints the same report as\n"
          "an unsharded sweep. Files from earlier releases are accepted; metrics that they lack are shown as\n"
          "not recorded.\n\n"
          "The files of 'kraftsim swarm --save' are merged in the same way. Each shard has already saved and\n"
          "shrunk its failing scenarios, so the merged report only gives the command that reproduces each.\n\n"
          "For the files of 'kraftsim explore --save', the JSON output includes the failing scenarios, and\n"
          "--html writes the report.\n\n"
          "Exit code 4 means that seeds are missing; they are listed on stderr.\n\n"
          "  kraftsim merge part-*.runs\n"
          "  kraftsim merge part-1.runs part-2.runs --format json > result.json",
      .options = merge_options,
      .run = merge_main,
  };
}

}  // namespace kraftsim::cli
