// `swarm`: look for a broken promise in scenarios drawn from seeds. What fails is kept as a scenario and shrunk.
#include <algorithm>
#include <chrono>
#include <filesystem>
#include <limits>
#include <optional>
#include <set>

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <boost/algorithm/string/split.hpp>

#include "core/base/digest.hpp"
#include "sim/cli/engine_options.hpp"
#include "sim/cli/exit_code.hpp"
#include "sim/cli/interrupt.hpp"
#include "sim/cli/many.hpp"
#include "sim/cli/progress.hpp"
#include "sim/cli/saved_scenario.hpp"
#include "sim/cli/seed.hpp"
#include "sim/cli/swarm_file.hpp"
#include "sim/cli/swarm_results.hpp"
#include "sim/external/machine/coverage.hpp"
#include "sim/external/machine/installation.hpp"
#include "sim/report/swarm.hpp"
#include "sim/swarm/saved_part.hpp"

namespace kraftsim::cli {
namespace {

namespace po = boost::program_options;
namespace fs = std::filesystem;
using Clock = std::chrono::steady_clock;
using kraft::Duration;

constexpr std::size_t kMostShrunk = 3;             // of failures that break different invariants or expectations
constexpr scenario::SeedRange kFileSeeds{1, 200};  // these runs are far longer than generated ones

void swarm_options(Options& options) {
  options.add_options()("seeds", po::value<Seeds>()->default_value(Seeds{{1, 10'000}}, "1-10000")->value_name("A-B"),
                        "seed range, inclusive, or a list such as 1,5,9-12; 1-200 with FILE")(
      "jobs,j", po::value<int>()->default_value(0, "all cores")->value_name("N"),
      "number of parallel runs; does not affect the result")("stop-at-first", po::bool_switch(),
                                                             "stop at the first seed with a violation")(
      "out", po::value<std::string>()->default_value("build/swarm")->value_name("DIR"),
      "directory for failing scenarios")("no-shrink", po::bool_switch(), "do not shrink failing scenarios")(
      "print", po::bool_switch(), "print the first seed's scenario without running it")(
      "junit", po::value<std::string>()->value_name("FILE"), "also write the result as JUnit XML");
  options.add_options()("allow-known-bugs", po::bool_switch(),
                        "with a Kafka engine, fail and stop only on violations that no known Kafka bug explains");
  add_shard_options(options);
  add_coordination_option(options, "metadata mode (default: kraft, or the modes of FILE in turn)");
  add_swarm_file_options(options);
  add_engine_options(options, scenario::kSwarmEngineNames);
  options.add_options()("upgrade-from", po::value<std::string>()->value_name("RELEASE,..."),
                        "start each cluster on one of these releases, and upgrade it to --kafka or --kafka-home");
  options.add_options()("coverage", po::value<std::string>()->value_name("FILE"),
                        "add the executed lines of Kafka to this JaCoCo file, for 'kraftsim engine coverage'");
  add_duration_option(options, "for", "", "run for this long, such as 10m, starting at seed A and ignoring B");
  add_duration_option(options, "shrink-for", "60s", "time limit for shrinking one scenario");
  add_result_options(options);
}

/// The coordination, engine and release that the options select.
scenario::SwarmOptions selected_options(const Arguments& arguments) {
  scenario::SwarmOptions options;
  options.coordination = only(arguments).value_or(cluster::Coordination::kKraft);
  if (arguments.contains("engine")) {
    options.engine = scenario::swarm_engine_named(arguments["engine"].as<std::string>());
  }
  options.release = selected_release(arguments);
  if (arguments.contains("upgrade-from")) {
    boost::split(options.upgrade_from, arguments["upgrade-from"].as<std::string>(), [](char c) { return c == ','; });
    if (arguments.contains("kafka-home")) options.release += cluster::kLocalSuffix;
  }
  if (const auto error =
          scenario::swarm_usage_error(options.coordination, options.engine, options.release, options.upgrade_from)) {
    throw UsageError(*error);
  }
  return options;
}

/// Writes the shrunk file, and its HTML report if the engine can still run it. Throws EngineError if it cannot.
void shrink_failure(const scenario::Document& document, const Arguments& arguments, report::Kept& files) {
  const Clock::time_point end = Clock::now() + duration(arguments, "shrink-for");
  files.result = scenario::shrink(
      document, files.path,
      {.keep_going = [&] { return !interrupted() && Clock::now() < end; }, .only_faults = has_swarm_file(arguments)});
  const std::string text = scenario::text_of(files.result->document);
  files.shrunk = write_found(fs::path(files.path).replace_extension(".shrunk.json"), text);
  if (files.result->engine_error) throw external::EngineError(*files.result->engine_error);
  files.page = write_found(fs::path(files.path).replace_extension(".html"),
                           replay_page(scenario::read_text(text, files.shrunk), kafka_home_argument(arguments)));
}

/// Files of the failures, unexplained ones first. The first of each kind is shrunk.
void keep(scenario::SwarmResult& result, const scenario::SwarmOptions& options, const Arguments& arguments,
          std::vector<report::Kept>& kept) {
  const fs::path folder(arguments["out"].as<std::string>());
  std::set<decltype(scenario::SwarmFailure().kind())> kinds;
  constexpr std::size_t kMostKept = 100;
  for (const scenario::SwarmFailure* failure : report::unexplained_first(result)) {
    const bool is_new = kinds.insert(failure->kind()).second;
    if (kept.size() >= kMostKept && !(is_new && result.of_file)) continue;
    scenario::Document document = scenario::parse_document(failure->scenario);
    const auto source = options.search != nullptr ? std::optional(options.search->path()) : std::nullopt;
    const fs::path path = folder / fmt::format("seed_{}.json", failure->seed);
    kept.push_back({failure->seed, write_found_scenario(document, source, path), {}, {}});
    if (flag(arguments, "no-shrink") || interrupted() || result.engine_error) continue;
    if (!is_new || kinds.size() > kMostShrunk) continue;
    announce(arguments, fmt::format("shrinking seed {}: {}", failure->seed, failure->invariant));
    try {
      shrink_failure(document, arguments, kept.back());
    } catch (const external::EngineError& error) {
      result.engine_error.emplace(error.kind(), fmt::format("shrinking seed {}: {}", failure->seed, error.what()));
    }
  }
}

/// The seeds of --seeds, or with --for all from the first.
scenario::SeedList swarm_seeds(const Arguments& arguments) {
  scenario::SeedList seeds = seed_list(arguments);
  if (has_swarm_file(arguments) && arguments["seeds"].defaulted()) seeds = {kFileSeeds.first, kFileSeeds.last};
  if (!arguments.contains("for")) return seeds;
  if (!seeds.gaps.empty()) throw UsageError("--for: expected --seeds to give the first seed, got a list");
  if (arguments.contains("shard") || arguments.contains("save")) {
    throw UsageError("--for: expected a fixed range of seeds with --shard or --save; use --seeds A-B instead");
  }
  constexpr std::uint64_t kEndless = 100'000'000;
  seeds.last = seeds.first + std::min(kEndless - 1, std::numeric_limits<std::uint64_t>::max() - seeds.first);
  return seeds;
}

/// What a report states about the swarm, before any run.
report::SwarmFacts swarm_facts(const scenario::SeedList& seeds, const scenario::SwarmOptions& options,
                               const Arguments& arguments) {
  report::SwarmFacts facts;
  facts.seeds = seeds;
  facts.engine_release = external::kafka_home_release().value_or(empty_swarm_result(options).release);
  facts.kafka_home_argument = kafka_home_argument(arguments);
  facts.upgrade_from = options.upgrade_from;
  if (!facts.engine_release.empty()) facts.engine_program = external::custom_program().value_or("");
  if (options.search == nullptr) return facts;
  facts.file_arguments = given_scenario_arguments(arguments, options.search->path()) + options.search->options_text();
  facts.notes = options.search->notes();
  return facts;
}

/// The `generator` of SwarmResultsFile. It has no paths, which may differ between shards.
std::string generator_of(const scenario::SwarmOptions& options, const Arguments& arguments) {
  const scenario::FaultSearch* search = options.search;
  return (search == nullptr ? "" : kraft::hex(search->scenario().hash) + search->options_text()) +
         build_change_arguments(arguments);
}

/// Runs the seeds of --shard that `parts` lacks, until Ctrl-C or the end of --for, and saves them if there is a `file`.
scenario::SwarmResult run_shard(scenario::SwarmParts& parts, scenario::SwarmOptions options, const Arguments& arguments,
                                std::optional<SwarmResultsFile>& file) {
  scenario::Positions wanted;
  for (const report::Piece& piece : shard_of(1, parts.seeds().count(), shard(arguments))) {
    wanted = {piece.first, piece.end};
  }
  Progress progress("seeds", parts.count_missing(wanted), flag(arguments, "quiet"));
  Clock::time_point saved_at = Clock::now();
  const Clock::time_point end =
      arguments.contains("for") ? saved_at + duration(arguments, "for") : Clock::time_point::max();
  options.keep_going = [&] { return !interrupted() && Clock::now() < end; };
  std::uint64_t done = 0;
  std::uint64_t fatal = 0;
  std::string note;
  const auto on_run = [&](const scenario::SwarmPart& run) {
    if (run.result.fatal() > 0) {
      note = fmt::format("{} violated, latest: seed {} ({})", ++fatal, run.result.last,
                         run.result.failures.front().invariant);
    }
    progress.update(++done, note);
    if (!file) return;
    file->add(run);
    constexpr std::chrono::seconds kSavePeriod(2);
    if (run.result.violated == 0 && Clock::now() < saved_at + kSavePeriod) return;
    file->flush();
    saved_at = Clock::now();
  };
  scenario::SwarmResult result = run_missing(parts, wanted, jobs(arguments), options, on_run);
  if (file) file->flush();
  result.interrupted = interrupted() || result.engine_error;  // and not because its time was over
  return result;
}

void measure_coverage(const Arguments& arguments, const scenario::SwarmOptions& options) {
  if (!arguments.contains("coverage")) return;
  if (scenario::swarm_releases(options).empty() || external::custom_program()) {
    throw UsageError("--coverage: expected Kafka's own code to run; add --engine kafka");
  }
  const std::string path = arguments["coverage"].as<std::string>();
  const std::string agent = external::coverage_agent(path);
  const OutputFile writable(path, "--coverage", OutputFile::Mode::kAppend);
  external::set_instrumentation({.java_agent = agent});
}

int swarm_main(const Arguments& arguments) {
  const scenario::SeedList seeds = swarm_seeds(arguments);
  const std::optional<scenario::FaultSearch> search = swarm_file(arguments);
  scenario::SwarmOptions options;
  if (search) {
    if (arguments.contains("upgrade-from")) {
      throw UsageError("--upgrade-from: expected no FILE; give its restarts a \"kafka\" and add --keep-faults instead");
    }
    options.search = &*search;
  } else {
    options = selected_options(arguments);
  }
  options.stop_at_first = flag(arguments, "stop-at-first");
  options.allow_known_bugs = flag(arguments, "allow-known-bugs");
  if (flag(arguments, "print")) {
    print(scenario::text_of(scenario::swarm_scenario(seeds.first, options)));
    return kHeld;
  }
  measure_coverage(arguments, options);
  if (search) {
    prepare_engines(arguments, {&search->scenario()});
  } else {
    prepare_releases(arguments, scenario::swarm_releases(options));
  }
  const std::optional<OutputFile> junit = output(arguments, "junit");
  const std::optional<OutputFile> save = output(arguments, "save", OutputFile::Mode::kAppend);
  const OutputFile folder(arguments["out"].as<std::string>(), "--out", OutputFile::Mode::kDirectory);
  report::SwarmFacts facts = swarm_facts(seeds, options, arguments);
  std::string selection = search ? "" : said_coordination(arguments) + engine_arguments(arguments);
  if (!options.upgrade_from.empty())
    selection += fmt::format(" --upgrade-from {}", fmt::join(options.upgrade_from, ","));
  announce(arguments, fmt::format("kraftsim swarm{} --seeds {}{}", facts.file_arguments, line(seeds), selection));
  if (search) warn(arguments, search->scenario());
  watch_for_interrupt();
  scenario::SwarmParts parts(seeds, empty_swarm_result(options), options.stop_at_first);
  std::optional<SwarmResultsFile> file;
  if (save) file.emplace(*save, facts, generator_of(options, arguments), parts);
  facts.saved_runs = parts.sum().runs();

  const Clock::time_point began = Clock::now();
  scenario::SwarmResult result = run_shard(parts, options, arguments, file);
  facts.wall_ns = std::chrono::duration_cast<Duration>(Clock::now() - began).count();
  if (arguments.contains("for")) facts.seeds.last = std::max(seeds.first, result.last);
  std::optional<OutputError> lost;
  try {
    keep(result, options, arguments, facts.kept);
  } catch (const OutputError& error) {
    lost = error;  // the result is said first
  }
  if (!engine_failed(result.engine_error)) result.engine_error.reset();
  if (arguments.contains("shard")) facts.rule.ending = scenario::Ending::kShardComplete;
  if (result.interrupted) facts.rule.ending = scenario::Ending::kInterrupted;
  print_swarm(facts, result, arguments, junit);
  if (lost) throw OutputError(*lost);
  if (file) file->close();
  if (result.engine_error) {
    return report_engine_error(*result.engine_error, fmt::format("the result covers {} completed runs", result.runs()));
  }
  if (!result.interrupted || result.fatal() > 0) return exit_code(result.conclusion(facts.rule).verdict);
  const char* const advice = save ? "; repeat the command to resume" : "";
  std::fputs(fmt::format("kraftsim: interrupted after {} runs{}\n", result.runs(), advice).c_str(), stderr);
  return kInterrupted;
}

}  // namespace

Command swarm_command() {
  return {
      .name = "swarm",
      .summary = "search for failures in random scenarios, or with random faults in yours",
      .operands = "[FILE]",
      .least = 0,
      .most = 1,
      .help =
          "Generates a random scenario from each seed (cluster, configuration, network, disks, workload and\n"
          "faults) and runs it with all invariants checked. A quarter of the scenarios also randomise the order\n"
          "of simultaneous events.\n\n"
          "With FILE, a scenario or a built-in name, only the faults are generated, and its expectations are\n"
          "checked too. They replace the file's own faults unless --keep-faults is given. Every fault ends, and by\n"
          "default only one node, machine or rack fails at a time. Shrinking then removes only faults.\n\n"
          "The first 100 failing scenarios are saved in --out. For up to three violated invariants, the first\n"
          "failing scenario is shrunk and printed with its replay command, and an HTML report of the failure is\n"
          "written. Under GitHub Actions, failures are also reported as annotations. Ctrl-C reports the\n"
          "completed runs. If they were saved with --save, the same command resumes the swarm. 'kraftsim merge'\n"
          "combines the files of several shards into the result of the whole swarm.\n\n"
          "With --engine, the controllers run Apache Kafka's own code; \"mixed\" chooses an engine for each\n"
          "controller. Runs are counted per known Kafka bug, and violations that match none are listed first.\n"
          "With --upgrade-from, the nodes change their release during the faults, metadata.version is finalized,\n"
          "and some nodes are rolled back.\n\n"
          "The exit code is 1 if a run failed, and 4 if a coverage marker (see 'kraftsim list markers') was\n"
          "never hit in 10,000 or more runs. Inconclusive runs are counted but do not affect the exit code,\n"
          "except that it is 4 if no run passed with FILE or --allow-known-bugs.\n\n"
          "  kraftsim swarm --seeds 1-10000\n"
          "  kraftsim swarm --for 10m --stop-at-first --junit swarm.xml\n"
          "  kraftsim swarm --coordination zookeeper\n"
          "  kraftsim swarm --seeds 1-16000 --shard 3/16 --save swarm-3.runs\n"
          "  kraftsim swarm --seeds 17 --print\n"
          "  kraftsim swarm --engine kafka --kafka 4.4.0 --upgrade-from 3.9.2,4.1.1 --seeds 1-100\n"
          "  kraftsim swarm cluster.json --overlap 2 --faults crash,partition",
      .options = swarm_options,
      .run = swarm_main,
      .takes_scenarios = true,
  };
}

}  // namespace kraftsim::cli
