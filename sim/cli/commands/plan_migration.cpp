// `plan`: what to do to a real cluster, step by step, with what simulations say of it.
#include <algorithm>

#include <fmt/format.h>

#include "sim/cli/exit_code.hpp"
#include "sim/cli/interrupt.hpp"
#include "sim/cli/many.hpp"
#include "sim/cli/seed.hpp"
#include "sim/ops/bad_request.hpp"
#include "sim/ops/log_file.hpp"
#include "sim/ops/migration/plan_simulation.hpp"
#include "sim/ops/migration/render.hpp"

namespace kraftsim::cli {
namespace {

namespace po = boost::program_options;

tools::RestartTime pause_of(const std::string& text) {
  if (const auto restart = tools::parse_restart_time(text)) return *restart;
  throw UsageError(
      fmt::format("--restart {}: write a duration, 20s, or from the shortest to the longest, 10s-30s", text));
}

void plan_options(Options& options) {
  options.add_options()("controllers", po::value<int>()->value_name("N")->default_value(3)->notifier([](int count) {
    if (count < 1 || count > tools::kMostPlannedControllers) {
      throw UsageError(fmt::format("--controllers {}: from 1 to {}", count, tools::kMostPlannedControllers));
    }
  }),
                        "so many controllers")("static-quorum", po::bool_switch(),
                                               "name the voters in the settings (controller.quorum.voters)")(
      "format", po::value<std::string>()->value_name("F")->default_value("text")->notifier([](const std::string& name) {
        if (name != "text" && name != "markdown" && name != "json") {
          throw UsageError(fmt::format("--format {}: text, markdown or json", name));
        }
      }),
      "text, markdown or json")("seeds", po::value<Seeds>()->default_value(Seeds{{1, 20}}, "1-20")->value_name("A-B"),
                                "runs that say how long each step takes")(
      "no-runs", po::bool_switch(), "plan without simulating: no step has a length")(
      "jobs,j", po::value<int>()->default_value(0, "all cores")->value_name("N"),
      "runs at a time; the result does not depend on it")("quiet,q", po::bool_switch(), "no progress on stderr")(
      "restart",
      po::value<std::string>()->value_name("A-B")->default_value("10s-30s")->notifier([](const std::string& text) {
        static_cast<void>(pause_of(text));
      }),
      "what a node needs from its end until it serves again, Java and all: one duration, or the shortest and the "
      "longest");
}

void simulate(const tools::MigrationInput& input, const tools::PlanOptions& options, const Arguments& arguments,
              tools::PlannedMigration& plan) {
  const scenario::SeedRange range = seeds(arguments);
  Tally tally(range.count(), arguments);
  watch_for_interrupt();
  const auto keep_going = [&] {
    tally.show();
    return !interrupted();
  };
  const std::uint64_t broken = tools::simulate_plan(plan, input, options,
                                                    {.restart = pause_of(arguments["restart"].as<std::string>()),
                                                     .seeds = range,
                                                     .jobs = jobs(arguments),
                                                     .keep_going = keep_going,
                                                     .on_run = [&](const auto& run) { tally.add(run); }});
  if (broken > 0)
    fmt::print(stderr, "kraftsim: {} of {} runs did not hold; they count for nothing\n", broken, range.count());
}

int plan_main(const Arguments& arguments) {
  std::vector<std::string> given = operands(arguments);
  if (given[0] != "migration") throw UsageError("'plan' can plan a migration: kraftsim plan migration CLUSTER...");
  given.erase(given.begin());
  tools::PlannedMigration plan;
  try {
    const tools::MigrationInput input = tools::read_migration_input(given);
    const tools::PlanOptions options{.controllers = arguments["controllers"].as<int>(),
                                     .static_quorum = flag(arguments, "static-quorum")};
    plan = tools::plan_migration(input.cluster, options);
    if (!flag(arguments, "no-runs")) simulate(input, options, arguments, plan);
  } catch (const tools::BadRequest& error) {
    throw UsageError(error.what());
  } catch (const tools::FileError& error) {
    fmt::print(stderr, "kraftsim: {}\n", error.what());
    return kBadScenario;
  }
  const std::string format = arguments["format"].as<std::string>();
  print(format == "json"       ? report::migration_json(report::this_build(), plan)
        : format == "markdown" ? report::migration_markdown(plan)
                               : report::migration_text(plan));
  if (interrupted()) {
    fmt::print(stderr, "kraftsim: interrupted after {} of {} runs\n", plan.runs, seeds(arguments).count());
    return kInterrupted;
  }
  const bool problems = std::ranges::any_of(
      plan.checks, [](const tools::PlanCheck& check) { return check.state == tools::PlanCheck::State::kProblem; });
  return problems ? kViolated : kHeld;
}

}  // namespace

Command plan_command() {
  return {
      .name = "plan",
      .summary = "plan a migration from ZooKeeper to KRaft: hardware, steps, signs of success, ways back",
      .operands = "migration CLUSTER...",
      .least = 2,
      .most = kManyFiles,
      .help =
          "CLUSTER is what 'import' takes of a cluster with ZooKeeper: best a copy of a ZooKeeper server's dataDir\n"
          "and dataLogDir, and every broker's server.properties. Or it is a scenario, with these files or without.\n"
          "The plan says what must be so before and what of it does not hold, and for each step of Kafka 3.9's\n"
          "procedure its settings and commands, how long it takes in simulations, what is unavailable meanwhile,\n"
          "how to see that it worked, and how to go back.\n"
          "Exit code 1: something that must be so before is not.\n\n"
          "  kraftsim plan migration /var/lib/zookeeper server-*.properties --format markdown > plan.md\n"
          "  kraftsim plan migration my_cluster.json server-*.properties --controllers 5",
      .options = plan_options,
      .run = plan_main,
  };
}

}  // namespace kraftsim::cli
