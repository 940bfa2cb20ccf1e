// `replay`: the run that a file was written for. The file says with which seed, and how it ended.
#include <algorithm>
#include <cstdio>
#include <optional>

#include <fmt/format.h>

#include "core/base/digest.hpp"
#include "sim/cli/common.hpp"
#include "sim/cli/diagnostics.hpp"
#include "sim/cli/engine_options.hpp"
#include "sim/cli/exit_code.hpp"
#include "sim/cli/interrupt.hpp"
#include "sim/cli/kafka_log.hpp"
#include "sim/cli/outputs.hpp"
#include "sim/model/kafka_engine/machine/installation.hpp"
#include "sim/report/data/file_results.hpp"
#include "sim/report/document/render.hpp"
#include "sim/report/engine_notes.hpp"
#include "sim/report/run_diff.hpp"
#include "sim/report/saved_digest.hpp"
#include "sim/scenario/engine_choice.hpp"
#include "sim/support/shell_word.hpp"

namespace kraftsim::cli {
namespace {

using scenario::RunResult;
using scenario::Scenario;

void replay_options(Options& options) {
  add_engine_options(options);
  add_kafka_log_options(options);
  options.add_options()("kafka-debugger", boost::program_options::value<int>()->value_name("PORT"),
                        "make the JVM of a Kafka engine wait for a Java debugger on this local port");
  add_output_options(options);
}

void await_debugger(const Arguments& arguments, const Scenario& scenario) {
  if (!arguments.contains("kafka-debugger")) return;
  const int port = arguments["kafka-debugger"].as<int>();
  const auto releases = std::ssize(scenario::engine_releases(scenario));
  if (releases == 0 || external::custom_program()) {
    throw UsageError("--kafka-debugger: expected Kafka's own code to run; add --engine kafka");
  }
  constexpr int kPorts = 65'536;
  if (port < 1 || port > kPorts - releases) {
    throw UsageError(fmt::format("--kafka-debugger: expected a port from 1 to {}, got {}", kPorts - releases, port));
  }
  external::set_instrumentation({.debugger_port = port});
}

std::string build_identities(const std::vector<external::EngineBuild>& builds) {
  std::string text;
  for (const external::EngineBuild& build : builds) {
    const std::string origin = build.program.empty() ? "jars " + build.jars : "program " + build.program;
    text += fmt::format("{}Kafka {} ({}{})", text.empty() ? "" : ", ", build.release, origin,
                        build.is_local ? " from --kafka-home" : "");
  }
  return text.empty() ? "the native engine" : text;
}

/// A run on released jars says nothing about a failure of the user's own build, unless the user has asked for them.
bool lacks_saved_build(const Arguments& arguments, const Scenario& scenario, const RunResult& run) {
  const auto has_custom = [](const auto& builds) {
    return std::ranges::any_of(builds, &external::EngineBuild::is_custom);
  };
  return report::has_other_builds(scenario, run) && has_custom(scenario.replay.builds) &&
         !has_custom(run.engine_builds) && !arguments.contains("engine") && !arguments.contains("kafka");
}

report::doc::Items notes_of(const Arguments& arguments, const Scenario& scenario, const RunResult& last,
                            bool needs_python, bool needs_build) {
  const std::string path = scenario::shell_word(scenario.path);
  report::doc::Items notes;
  const bool has_other_builds = report::has_other_builds(scenario, last);
  if (has_other_builds) {
    notes = {{"Saved with", build_identities(scenario.replay.builds)},
             {"Ran with", build_identities(last.engine_builds)}};
  }
  if (needs_build)
    notes.push_back({"Change", "select that code again, or pass --engine kafka to test the installed release"});
  if (const std::string change = report::digest_change_text(scenario, last); !change.empty()) {
    const std::string given = engine_arguments(arguments);
    notes.push_back({"Caveat", change + (given.empty() || has_other_builds ? "" : " or changed by" + given)});
  }
  if (needs_python)
    notes.push_back({"Change", "to evaluate it, run the script or test that defines it with KRAFTSIM_REPLAY=" + path});
  const std::string& saved = scenario.replay.invariant;
  if (!last.engine_release.empty() && !saved.empty() && last.invariant != saved && scenario.replay.builds.empty()) {
    notes.push_back(
        {"Caveat", "the file does not record --kafka-home, --fixed-bug or --changed-decisions; pass them again"});
  }
  notes.append_range(report::engine_items(scenario, last));
  if (last.verdict == scenario::Verdict::kViolated) {
    notes.push_back({"Violation", fmt::format("at t={}: {}", line(last.violated_at), last.detail)});
    notes.push_back(report::doc::command("Trace", report::reproduce_line(scenario, last) + " --trace -"));
    notes.push_back(report::doc::command("Next", "kraftsim explain " + path + engine_arguments(arguments)));
  }
  return notes;
}

int replay_main(const Arguments& arguments) {
  if (arguments.contains("kafka-log") && operands(arguments).size() > 1) {
    throw UsageError("--kafka-log: expected one file, got several; a log shows one run");
  }
  watch_for_interrupt();
  const scenario::ReadOptions options{.overrides = engine_overrides(arguments), .only = {}};
  std::vector<report::Replayed> files;
  std::optional<Outputs> outputs;  // are reserved once the first file is known as an input
  const bool has_several = operands(arguments).size() > 1;
  for (const std::string& path : operands(arguments)) {
    std::optional<Scenario> read;
    try {
      read = first_mode_of(scenario::read_file(path, options));
    } catch (const scenario::ScenarioError& error) {
      for (const scenario::Diagnostic& diagnostic : error.diagnostics()) {
        print_diagnostic("{}\n", line(with_engine_option(diagnostic, arguments)));
      }
      files.push_back({.path = path, .error = error.what()});
      continue;
    }
    Scenario& scenario = *read;
    if (!outputs) outputs.emplace(arguments, report::replay_layout());
    const KafkaLog log(arguments, scenario);
    await_debugger(arguments, scenario);
    prepare_engines(arguments, {&scenario});
    scenario.arguments += build_change_arguments(arguments);
    if (scenario.replay.shuffle_ties) scenario.arguments += " --shuffle-ties";
    scenario::RunOptions run_options;
    run_options.shuffle_ties = scenario.replay.shuffle_ties;
    run_options.trace = outputs->has_page() && !has_several;
    run_options.engine_log = kafka_log_level(arguments);
    run_options.keep_going = [](std::uint64_t, kraft::Time) { return !interrupted(); };
    const std::vector runs{scenario::run(scenario, scenario.coordination.front(), scenario.replay.seed, run_options)};
    if (interrupted()) return kInterrupted;
    log.write(runs);
    const RunResult& last = runs.back();
    const bool needs_python = !scenario.replay.property.empty() && last.verdict == scenario::Verdict::kHeld;
    const bool needs_build = last.verdict == scenario::Verdict::kHeld && lacks_saved_build(arguments, scenario, last);
    report::Replayed& file = files.emplace_back(report::Replayed{.path = path, .scenario = scenario, .run = last});
    if (needs_python) file.untested = "its property is defined in Python";
    if (needs_build) file.untested = "it passed on other code than it was saved with";
    file.notes = notes_of(arguments, scenario, last, needs_python, needs_build);
    if (file.verdict() == scenario::Verdict::kHeld && flag(arguments, "quiet")) continue;
    // At once, because there can be hundreds of files.
    if (has_several && outputs->prints_text()) print(report::doc::as_text(report::doc::Items{file.item()}));
  }
  if (!outputs) outputs.emplace(arguments, report::replay_layout());
  const report::Result result = replay_result(files, request_of(arguments).text());
  std::optional<std::string> rest;
  if (outputs->prints_text() && flag(arguments, "quiet") && result.heading.verdict == scenario::Verdict::kHeld) {
    rest = "";
  } else if (outputs->prints_text() && !result.heading.scenario) {
    rest = has_several ? result.page().label() + "  " + result.heading.summary + "\n" : "";
  }
  const int code = outputs->write(result, rest);
  const bool all_read = std::ranges::all_of(files, [](const report::Replayed& file) { return file.error.empty(); });
  return all_read || code == kViolated ? code : kBadScenario;
}

}  // namespace

Command replay_command() {
  return {
      .name = "replay",
      .summary = "reproduce the run recorded in a scenario file",
      .operands = "FILE...",
      .least = 1,
      .most = kManyFiles,
      .help =
          "Runs each file with the seed in its \"replay\" field, or with seed 1 if it has none. Reports whether\n"
          "the run still violates the same invariant and whether its digest is unchanged. A file records its\n"
          "engine; --engine replays it on another.\n\n"
          "The exit code is 0 if all runs pass, 1 if one has a violation, 3 if a file cannot be read, and 4 if\n"
          "a run is inconclusive, was saved for a Python property, or passes without the --kafka-home or engine\n"
          "program that it was saved with.\n\n"
          "  kraftsim replay failing.shrunk.json\n"
          "  kraftsim replay playground.json --html run.html   # HTML report with every event and its cause\n"
          "  kraftsim replay failing.shrunk.json --kafka-log kafka.log   # on the Kafka engine\n"
          "  kraftsim replay my_regressions/*.json --quiet",
      .options = replay_options,
      .run = replay_main,
      .takes_scenarios = true,
  };
}

}  // namespace kraftsim::cli
