// `merge`: the report of a sweep, a swarm or an exploration that was divided.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <set>
#include <span>

#include "sim/analysis/search/exploration_search.hpp"
#include "sim/analysis/search/forecast_search.hpp"
#include "sim/analysis/search/swarm_search.hpp"
#include "sim/analysis/search/sweep_header.hpp"
#include "sim/cli/outputs.hpp"
#include "sim/cli/search_reports.hpp"
#include "sim/cli/searching.hpp"
#include "sim/cli/sweep_options.hpp"
#include "sim/report/data/sweep_result.hpp"
#include "sim/report/search/reports.hpp"
#include "sim/report/search/sweep_report.hpp"

namespace kraftsim::cli {
namespace {

void merge_options(Options& options) {
  namespace po = boost::program_options;
  add_report_options(options);
  add_conclusion_options(options);
  auto add = options.add_options();
  add("samples", po::bool_switch(), "include individual samples in JSON and CSV output");
  add("out", po::value<std::string>()->value_name("DIR"),
      "directory for the failing scenarios of a swarm (default: build/swarm) or an exploration");
  add_output_options(options);
}

/// Adds the results of all files to the search.
search::Driver merge_files(search::Search& merged, const Arguments& arguments) {
  search::DriverSettings settings = saved_settings(merged.header());
  settings.max_inconclusive = max_inconclusive(arguments, settings.max_inconclusive);
  search::Driver driver(merged, settings);
  driver.add_files(operands(arguments));
  warn_of_damage(driver);
  return driver;
}

/// Names the first of the missing pieces on stderr.
void list_missing(const search::Driver& driver, const scenario::SeedList& seeds, const std::vector<Point>& points) {
  constexpr std::size_t kMostNamed = 10;
  const search::Pieces missing = driver.missing();
  std::set<std::string> named;  // the configurations of a comparison lack the same seeds
  for (const Piece& piece : std::span(missing).first(std::min(missing.size(), kMostNamed))) {
    std::string text = line(seeds.slice({piece.first, piece.end - 1}));
    for (std::size_t i = 0; !points.empty() && i < points[piece.point].values.size(); ++i) {
      text += fmt::format(" {}={}", points[piece.point].values[i].pointer, points[piece.point].values[i].value);
    }
    if (named.insert(text).second) std::fputs(fmt::format("kraftsim: missing seeds {}\n", text).c_str(), stderr);
  }
}

void expect_no_sweep_options(const Arguments& arguments, std::string_view found) {
  if (arguments.contains("metric") || flag(arguments, "samples"))
    throw UsageError(fmt::format("--metric and --samples: expected the files of a sweep, got {}", found));
}

int merge_exploration(const search::Header& header, const Arguments& arguments) {
  expect_no_sweep_options(arguments, "an exploration's");
  search::ExplorationSearch exploration(header);
  report::exploration::Report merged = search::report_of(exploration, merge_files(exploration, arguments).rule());
  const std::optional<OutputError> lost = try_saving([&] {
    if (arguments.contains("out")) save_scenarios(merged, {arguments["out"].as<std::string>(), header.scenario_path()});
  });
  const int code = Outputs(arguments, report::exploration::layout()).write(result_of(merged));
  if (lost) throw OutputError(*lost);
  return code;
}

int merge_forecast(const search::Header& header, const Arguments& arguments) {
  expect_no_sweep_options(arguments, "a forecast's");
  search::ForecastSearch episodes(header);
  report::year::Report merged = search::report_of(episodes, merge_files(episodes, arguments).rule());
  const std::optional<OutputError> lost = try_saving([&] {
    if (arguments.contains("out")) save_scenarios(merged, {arguments["out"].as<std::string>(), header.scenario_path()});
  });
  const int code = Outputs(arguments, report::year::layout()).write(result_of(merged));
  if (lost) throw OutputError(*lost);
  return code;
}

int merge_swarm(const search::Header& header, const Arguments& arguments) {
  expect_no_sweep_options(arguments, "a swarm's");
  search::SwarmSearch swarm(header);
  const search::Driver driver = merge_files(swarm, arguments);
  if (!header.other_build().empty()) {
    announce(arguments, fmt::format("note: these runs were recorded by kraftsim {}; the simulator differs in this "
                                    "version, so rerunning a seed may give a different result",
                                    header.other_build()));
  }
  report::SwarmFacts facts = search::facts_of(swarm, driver.rule());
  const scenario::SwarmResult result = swarm.parts().sum();
  const bool has_folder = arguments.contains("out");
  const ScenarioFolder folder{has_folder ? arguments["out"].as<std::string>() : kSwarmFolder, header.scenario_path()};
  const std::optional<OutputError> lost = try_saving([&] { save_failures(result, folder, facts); });
  write_swarm(facts, result, Outputs(arguments, report::swarm_layout()));
  list_missing(driver, facts.seeds, {});
  if (lost && has_folder) throw OutputError(*lost);
  if (lost) announce(arguments, fmt::format("note: {}; choose another directory with --out", lost->what()));
  return exit_code(result.conclusion(facts.rule).verdict);
}

int merge_sweep(const search::Header& header, const Arguments& arguments) {
  if (arguments.contains("out")) throw UsageError("--out: expected the files of a swarm or an exploration");
  const std::unique_ptr<search::SweepSearch> saved = saved_sweep(header);
  search::SweepSearch& sweep = *saved;
  const search::Driver driver = merge_files(sweep, arguments);
  const bool is_comparison = header.kind == search::Kind::kComparison;
  const Outputs outputs(arguments, is_comparison ? report::comparison_layout() : report::sweep_layout(),
                        /*has_run_tables=*/true);
  prepare_jmx_table(arguments, sweep.points(), /*runs_are_saved=*/true);
  if (const std::vector<std::string> lacking = not_recorded(header); !lacking.empty()) {
    announce(arguments, fmt::format("note: not recorded by kraftsim {}: {}", header.build, fmt::join(lacking, ", ")));
  }
  const scenario::Verdict verdict = write_sweep(sweep, driver.rule(), arguments, outputs);
  list_missing(driver, sweep.plan().seeds, sweep.points());
  return exit_code(verdict);
}

int merge_main(const Arguments& arguments) {
  std::vector<search::Header> parts;
  std::ranges::transform(operands(arguments), std::back_inserter(parts), &search::Header::read);
  const search::Header header = merged_header(parts);
  if (header.kind == search::Kind::kExploration) return merge_exploration(header, arguments);
  if (header.kind == search::Kind::kForecast) return merge_forecast(header, arguments);
  return header.kind == search::Kind::kSwarm ? merge_swarm(header, arguments) : merge_sweep(header, arguments);
}

}  // namespace

Command merge_command() {
  return {
      .name = "merge",
      .summary = "combine the shards of a sweep, comparison, swarm, exploration or forecast",
      .operands = "FILE...",
      .least = 1,
      .most = kManyFiles,
      .help =
          "Reads the results that 'kraftsim sweep --save' saved for each --shard, and prints the same report as\n"
          "an unsharded sweep. Files from earlier releases are accepted; metrics that they lack are shown as\n"
          "not recorded.\n\n"
          "The files of compare, swarm, explore and forecast, and those that Python saves, are merged in the same\n"
          "way. The failing scenarios of a swarm are written to --out without shrinking. For an exploration or a\n"
          "forecast, --out writes its scenarios.\n\n"
          "--max-inconclusive defaults to the value with which the first file was created.\n"
          "If seeds are missing, they are listed on stderr and the exit code is 4, unless a run failed.\n\n"
          "  kraftsim merge part-*.runs\n"
          "  kraftsim merge part-1.runs part-2.runs --format json > result.json",
      .options = merge_options,
      .run = merge_main,
  };
}

}  // namespace kraftsim::cli
