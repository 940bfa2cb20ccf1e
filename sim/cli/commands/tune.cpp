// `tune`: how patient controllers should be on a network, with a garbage collector.
#include <fmt/format.h>

#include "sim/cli/exit_code.hpp"
#include "sim/cli/interrupt.hpp"
#include "sim/cli/many.hpp"
#include "sim/experiment/tune.hpp"
#include "sim/report/tuning.hpp"
#include "sim/scenario/built_in.hpp"
#include "sim/support/shell_word.hpp"

namespace kraftsim::cli {
namespace {

namespace po = boost::program_options;

double rate_of(const std::string& text) {
  if (const auto rate = scenario::false_failovers_per_hour(text)) return *rate;
  throw UsageError(
      fmt::format("--false-failovers {}: write how many there may be, from 1/week to 60/hour: 1/day", text));
}

void tune_options(Options& options) {
  options.add_options()
      ("false-failovers", po::value<std::string>()->value_name("1/day")->default_value("1/day"),
       "how often a controller that lives may be replaced, from 1/week to 60/hour; the rarer, the longer it takes")
      ("metric", po::value<std::string>()->value_name("NAME")->default_value("controller_failover"),
       "which settings move this one most? (kraftsim list metrics)")
      ("jobs,j", po::value<int>()->default_value(0, "all cores")->value_name("N"), "runs at a time");
  add_coordination_option(options, "tune this one; by default the first that the scenario names");
  options.add_options()
      ("set", po::value<std::vector<std::string>>()->value_name("POINTER=VALUE")->composing(),
       "change a value of the scenario; may be repeated");
  add_result_options(options, 2);
}

int tune_main(const Arguments& arguments) {
  const std::string path = operands(arguments).front();
  const std::string text = scenario::scenario_text(path);
  scenario::TuneOptions how;
  how.wanted_per_hour = rate_of(arguments["false-failovers"].as<std::string>());
  how.metric = measure::find_metric(arguments["metric"].as<std::string>());
  if (how.metric == nullptr) {
    throw UsageError(fmt::format("--metric {}: there is none; see kraftsim list metrics",
                                 arguments["metric"].as<std::string>()));
  }
  how.jobs = jobs(arguments);
  how.keep_going = [] { return !interrupted(); };

  scenario::ReadOptions options{.overrides = overrides(arguments), .only = only(arguments)};
  scenario::Scenario scenario = scenario::read_text(text, path, options);
  if (const std::string why = scenario::why_not_tunable(scenario); !why.empty()) throw UsageError(path + ": " + why);
  options.only = scenario.coordination.front();
  announce(arguments, fmt::format("kraftsim tune {} --coordination {} --false-failovers {}{}",
                                  scenario::shell_word(path), line(*options.only),
                                  arguments["false-failovers"].as<std::string>(), scenario.arguments));
  warn(arguments, scenario);
  watch_for_interrupt();
  scenario::Tuned tuned;
  {
    Progress progress("steps", 0, flag(arguments, "quiet"));
    std::uint64_t steps = 0;
    how.tell = [&](const std::string& what) { progress.update(++steps, what); };
    tuned = scenario::tune(text, path, options, how);
  }
  print(format(arguments) == Format::kJson ? report::tuning_json(scenario, tuned, how)
                                           : report::tuning_text(scenario, tuned, how, text_options(arguments)));
  if (tuned.interrupted) return kInterrupted;
  return tuned.chosen ? kHeld : kInconclusive;
}

}  // namespace

Command tune_command() {
  return {
      .name = "tune",
      .summary = "the smallest time-outs that replace no controller that lives",
      .operands = "FILE",
      .least = 1,
      .most = 1,
      .help = "Finds the smallest time-outs with which a controller that lives is replaced no more often than is\n"
              "wanted, on the network and with the pauses of a scenario; its faults must go on to the end and kill\n"
              "nobody. Shows what more patience costs when a controller dies, and which settings matter for that.\n"
              "Exit code 4: no time-out of up to 30 s does.\n\n"
              "  kraftsim tune scenarios/controllers_with_gc.json\n"
              "  kraftsim tune scenarios/controllers_with_gc.json --false-failovers 1/week --format json",
      .options = tune_options,
      .run = tune_main,
  };
}

}  // namespace kraftsim::cli
