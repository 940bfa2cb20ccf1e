// `explore`: a fault at every instant of a given scenario. What fails is saved as a scenario.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <atomic>
#include <chrono>
#include <cstdio>
#include <filesystem>
#include <optional>
#include <set>
#include <stdexcept>

#include "sim/cli/engine_options.hpp"
#include "sim/cli/exit_code.hpp"
#include "sim/cli/exploration_results.hpp"
#include "sim/cli/interrupt.hpp"
#include "sim/cli/many.hpp"
#include "sim/cli/saved_scenario.hpp"
#include "sim/cli/swarm_file.hpp"
#include "sim/explore/catalog.hpp"
#include "sim/explore/exploration.hpp"
#include "sim/scenario/built_in.hpp"
#include "sim/support/duration_text.hpp"

namespace kraftsim::cli {
namespace explore_command_parts {
namespace {

namespace po = boost::program_options;
using Clock = std::chrono::steady_clock;
using report::exploration::Ending;
using report::exploration::Report;

constexpr std::chrono::minutes kBudgetAtDepth2(1);

void add_options(Options& options) {
  const std::string types = fmt::format("place only these of {} (default: {})", fmt::join(explore::fault_types(), ", "),
                                        fmt::join(explore::default_fault_types(), ", "));
  auto add = options.add_options();
  add("faults", po::value<std::string>()->value_name("TYPE,..."), types.c_str());
  add("from", po::value<std::string>()->value_name("TIME"), "start of the window for the first fault (default: 0s)");
  add("to", po::value<std::string>()->value_name("TIME"), "end of that window (default: the scenario's duration)");
  add("seeds", po::value<Seeds>()->default_value(Seeds{{1, 1}}, "1")->value_name("A-B"),
      "seed range, inclusive, or a list such as 1,5,9-12");
  add("depth", po::value<int>()->default_value(1)->value_name("N"),
      "with 2, also place a second fault during the recovery from the first");
  add_duration_option(options, "for", "", "time budget, such as 10m (default: none, or 1m with --depth 2)");
  add_duration_option(options, "length", "", "how long a fault lasts (default: longer than the failure detection)");
  add_duration_option(options, "step", "",
                      "also place faults this often between events (default: 10ms with expectations)");
  add_duration_option(options, "settle", "60s", "simulated time to recover, beyond the faults and the duration");
  add_metric_option(options,
                    "report the worst instant for this metric; may be repeated (default: the longest outages)");
  add("keep-equivalent", po::bool_switch(), "also run the placements that find a node or link in the same state");
  add("stop-at-first", po::bool_switch(), "stop at the first placement that fails");
  add("allow-known-bugs", po::bool_switch(), "fail and stop only on violations that no known Kafka bug explains");
  add("jobs,j", po::value<int>()->default_value(0, "all cores")->value_name("N"),
      "number of parallel runs; does not affect the result");
  add("out", po::value<std::string>()->default_value("build/explore")->value_name("DIR"),
      "directory for the scenarios that the report refers to");
  add("junit", po::value<std::string>()->value_name("FILE"), "also write the result as JUnit XML");
  add_html_option(options);
  add_shard_options(options);
  add_coordination_option(options, "metadata mode (default: each mode of FILE)");
  add("set", po::value<std::vector<std::string>>()->value_name("POINTER=VALUE")->composing(),
      "override a scenario value by JSON pointer; may be repeated");
  add_engine_options(options);
  add_result_options(options);
}

/// Unlike a duration, a time may be 0.
std::optional<kraft::Duration> time_option(const Arguments& arguments, const char* option) {
  if (!arguments.contains(option)) return std::nullopt;
  const std::string text = arguments[option].as<std::string>();
  const auto parsed = scenario::parse_duration(text == "0" ? "0s" : text);
  if (!parsed.value) throw UsageError(fmt::format("--{}: {}", option, parsed.error));
  return parsed.value;
}

explore::Settings settings_of(const Arguments& arguments) {
  explore::Settings settings{.types = listed_fault_types(arguments),
                             .from = time_option(arguments, "from").value_or(kraft::Duration{}),
                             .to = time_option(arguments, "to"),
                             .settle = duration(arguments, "settle"),
                             .depth = arguments["depth"].as<int>(),
                             .keeps_equivalent = flag(arguments, "keep-equivalent"),
                             .allow_known_bugs = flag(arguments, "allow-known-bugs"),
                             .stop_at_first = flag(arguments, "stop-at-first")};
  if (arguments.contains("length")) settings.length = duration(arguments, "length");
  if (arguments.contains("step")) settings.step = duration(arguments, "step");
  for (const measure::Metric* metric : chosen_metrics(arguments)) settings.metrics.emplace_back(metric->name);
  return settings;
}

/// The message of an invalid setting starts with the name of its option.
template <class Work> auto with_usage_errors(Work work) {
  try {
    return work();
  } catch (const std::invalid_argument& error) {
    throw UsageError(std::string("--") + error.what());
  }
}

/// None after Ctrl-C.
std::optional<explore::Plan> make_plan(const explore::Exploration& exploration, const Arguments& arguments) {
  Progress progress("placements", 0, flag(arguments, "quiet"));
  const auto keep_going = [&] {
    progress.update(0, "finding the instants");
    return !interrupted();
  };
  std::optional<explore::Plan> plan = with_usage_errors(
      [&] { return exploration.plan(seed_list(arguments), {.jobs = jobs(arguments), .keep_going = keep_going}); });
  if (!plan) return plan;
  plan->identity += build_change_arguments(arguments);
  return plan;
}

Clock::time_point end_of_budget(const Arguments& arguments, const explore::Plan& plan) {
  if (arguments.contains("for")) return Clock::now() + duration(arguments, "for");
  return plan.depth > 1 ? Clock::now() + kBudgetAtDepth2 : Clock::time_point::max();
}

/// Runs the missing positions until Ctrl-C or the end of the budget, and saves them if there is a `file`.
explore::SearchOutcome run_positions(const explore::Exploration& exploration, const explore::Plan& plan,
                                     explore::Parts& parts, scenario::Positions wanted, const Arguments& arguments,
                                     std::optional<ExplorationFile>& file) {
  Progress progress(plan.depth > 1 ? "placements and recoveries" : "placements", parts.count_missing(wanted),
                    flag(arguments, "quiet"));
  const Clock::time_point end = end_of_budget(arguments, plan);
  Clock::time_point saved_at = Clock::now();
  std::set<std::string> causes;
  std::atomic<std::uint64_t> done = 0;
  std::atomic<std::uint64_t> failed = 0;
  const auto keep_going = [&] {
    progress.update(done, failed > 0 ? fmt::format("{} failed", failed.load()) : "");
    return !interrupted() && Clock::now() < end;
  };
  const auto on_part = [&](const explore::Part& part) {
    constexpr std::chrono::seconds kSavePeriod(2);
    done += part.positions.count();
    failed += part.result.failed();
    for (const auto& [cause, group] : part.result.failures) {
      if (!causes.insert(cause).second) continue;
      progress.print("found " + report::exploration::cause_text(plan, group) + ": " +
                     report::exploration::run_text(group.first.seed, group.first_faults));
    }
    if (!file) return;
    file->add(part);
    if (Clock::now() < saved_at + kSavePeriod) return;
    file->flush();
    saved_at = Clock::now();
  };
  explore::SearchOutcome outcome = exploration.run_missing(
      plan, parts, wanted, {.jobs = jobs(arguments), .keep_going = keep_going, .on_part = on_part});
  if (file) file->flush();
  return outcome;
}

void save_scenarios(Report& report, const std::string& source, const std::filesystem::path& folder) {
  for (const auto& [name, text] : report::exploration::scenarios(report.result)) {
    scenario::Document document = scenario::parse_document(*text);
    report.files[*text] = write_found_scenario(document, source, folder / name);
  }
}

int run(const Arguments& arguments) {
  const std::string path = operands(arguments).front();
  expect_no_settings(path);
  const scenario::ReadOptions options{.overrides = overrides(arguments), .only = only(arguments)};
  const explore::Exploration exploration = with_usage_errors(
      [&] { return explore::Exploration(scenario::scenario_text(path), path, options, settings_of(arguments)); });
  prepare_engines(arguments, {&exploration.scenario()});
  const std::optional<OutputFile> junit = output(arguments, "junit");
  const std::optional<OutputFile> page = html(arguments);
  const std::optional<OutputFile> save = output(arguments, "save", OutputFile::Mode::kAppend);
  const OutputFile folder(arguments["out"].as<std::string>(), "--out", OutputFile::Mode::kDirectory);
  const std::string command = fmt::format("kraftsim explore{}{} --seeds {}", given_scenario_arguments(arguments, path),
                                          exploration.options_text(), explore::seeds_text(seed_list(arguments)));
  announce(arguments, command);
  warn(arguments, exploration.scenario());
  watch_for_interrupt();

  const Clock::time_point began = Clock::now();
  const std::optional<explore::Plan> plan = make_plan(exploration, arguments);
  if (!plan) return kInterrupted;
  explore::Parts parts(*plan);
  std::optional<ExplorationFile> file;
  if (save) file.emplace(*save, *plan, command, parts);
  scenario::Positions wanted;
  for (const report::Piece& piece : shard_of(1, plan->positions(), shard(arguments))) wanted = {piece.first, piece.end};
  const explore::SearchOutcome outcome = run_positions(exploration, *plan, parts, wanted, arguments, file);

  const Ending early = outcome.engine_error ? Ending::kEngineError
                       : interrupted()      ? Ending::kInterrupted
                                            : Ending::kBudget;
  Report report = report::exploration::report_of(*plan, parts, wanted, early);
  report.result.append(outcome.unfinished);
  report.command = command;
  report.kafka_home_argument = kafka_home_argument(arguments);
  report.wall_ns = std::chrono::duration_cast<kraft::Duration>(Clock::now() - began).count();
  std::optional<OutputError> lost;
  try {
    save_scenarios(report, path, arguments["out"].as<std::string>());
  } catch (const OutputError& error) {
    lost = error;  // the result is printed first
  }
  print_exploration(report, arguments, junit, page);
  if (lost) throw OutputError(*lost);
  if (file) file->close();
  if (outcome.engine_error) return report_engine_error(*outcome.engine_error, "the result covers the completed runs");
  if (save && (report.rule.ending == Ending::kBudget || report.rule.ending == Ending::kInterrupted)) {
    std::fputs("kraftsim: repeat the command to resume\n", stderr);
  }
  const bool has_failed = verdict(report) == scenario::Verdict::kViolated;
  return report.rule.ending == Ending::kInterrupted && !has_failed ? kInterrupted : exit_code(verdict(report));
}

}  // namespace
}  // namespace explore_command_parts

Command explore_command() {
  return {
      .name = "explore",
      .summary = "inject a fault at every instant of a scenario",
      .operands = "FILE",
      .least = 1,
      .most = 1,
      .help =
          "Runs FILE, a scenario or a built-in name, and places each fault on each node, link or disk after every\n"
          "event that concerns it. Each placement is a run of its own, which is checked against the invariants,\n"
          "liveness and the scenario's expectations. The scenario's own faults are injected as well.\n\n"
          "The search is exhaustive over the instants of the chosen seeds' runs, not over the order of messages\n"
          "or the timing after a fault. A busy cluster has very many instants, so choose a window around the\n"
          "operation of interest. The built-in scenarios operation_* each perform one operation.\n\n"
          "Failures are grouped by cause. The first of each, and the worst instant of each metric, are saved in\n"
          "--out as scenarios for 'kraftsim replay', 'shrink' and 'explain'. Ctrl-C reports the completed runs.\n"
          "With --save, the same command resumes the search, and 'kraftsim merge' combines shards.\n\n"
          "The exit code is 1 if a placement failed, also through a known Kafka bug unless that is allowed. It is\n"
          "4 if none failed, but the time budget was exhausted or a placement was inconclusive.\n\n"
          "  kraftsim explore operation_remove_voter --faults crash\n"
          "  kraftsim explore cluster.json --from 10s --to 10500ms --html explore.html\n"
          "  kraftsim explore operation_failover --depth 2 --for 10m --save failover.runs\n"
          "  kraftsim explore operation_add_voter --engine kafka --faults crash --from 1s --to 1010ms",
      .options = explore_command_parts::add_options,
      .run = explore_command_parts::run,
      .takes_scenarios = true,
  };
}

}  // namespace kraftsim::cli
