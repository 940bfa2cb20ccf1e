// `plan`: what to do to a real cluster, step by step, with what simulations say of it.
#include <algorithm>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "sim/cli/exit_code.hpp"
#include "sim/cli/interrupt.hpp"
#include "sim/cli/many.hpp"
#include "sim/cli/seed.hpp"
#include "sim/ops/import/import.hpp"
#include "sim/ops/log_file.hpp"
#include "sim/ops/migration/migration_lengths.hpp"
#include "sim/ops/migration/migration_plan.hpp"
#include "sim/ops/migration/render.hpp"
#include "sim/scenario/built_in.hpp"
#include "sim/scenario/reader.hpp"
#include "sim/support/document.hpp"
#include "sim/support/duration_text.hpp"

namespace kraftsim::cli {
namespace {

namespace po = boost::program_options;
namespace fs = std::filesystem;

constexpr std::int32_t kMostControllers = 9;
constexpr kraft::Duration kForEachBroker = std::chrono::minutes(2);  // in which it stops and catches up twice
constexpr kraft::Duration kBeside = std::chrono::minutes(5);

/// "20s" or "10s-30s".
struct Pause {
  kraft::Duration low{};
  kraft::Duration high{};
};
Pause pause_of(const std::string& text) {
  const std::size_t dash = text.find('-');
  const auto low = scenario::parse_duration(text.substr(0, dash)).value;
  const auto high = dash == std::string::npos ? low : scenario::parse_duration(text.substr(dash + 1)).value;
  if (!low || !high || *high < *low) {
    throw UsageError(
        fmt::format("--restart {}: write a duration, 20s, or from the shortest to the longest, 10s-30s", text));
  }
  return {*low, *high};
}

void plan_options(Options& options) {
  options.add_options()("controllers", po::value<int>()->value_name("N")->default_value(3)->notifier([](int count) {
    if (count < 1 || count > kMostControllers) {
      throw UsageError(fmt::format("--controllers {}: from 1 to {}", count, kMostControllers));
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

/// A scenario is one file, or comes with the program; `import` takes other things, JSON of Kubernetes and of Docker
/// Compose among them. `alone`: nothing else is given.
bool is_scenario(const std::string& path, bool alone) {
  std::error_code error;
  if (fs::is_directory(path, error)) return false;
  if (!fs::exists(path, error)) {  // alone, the error names the nearest
    return alone || scenario::find(scenario::built_in_scenarios(), path) != nullptr;
  }
  if (fs::path(path).extension() != ".json") return false;
  const auto json = nlohmann::json::parse(scenario::scenario_text(path), nullptr, false, true);
  return !json.is_object() || !(json.contains("kind") || json.contains("services"));
}

struct Given {
  tools::ClusterToMigrate cluster;
  std::string text;  // of its scenario
  std::string path;
};

/// A scenario is of KRaft unless it says otherwise.
void refuse_kraft(const Given& given) {
  const auto named = scenario::read_text(given.text, given.path).coordination;
  if (std::ranges::any_of(named, [](auto each) { return each != scenario::Coordination::kKraft; })) return;
  throw tools::FileError(given.path +
                         ": this cluster runs with KRaft already. If yours has ZooKeeper, set \"coordination\": "
                         "\"zookeeper\", and how many servers in cluster.zookeeper");
}

/// With ZooKeeper, whatever else the scenario says of coordination. It may have the brokers' settings beside it.
Given cluster_of(std::vector<std::string> paths) {
  const bool alone = paths.size() == 1;
  const auto scenarios_end = std::stable_partition(
      paths.begin(), paths.end(), [&](const std::string& path) { return is_scenario(path, alone); });
  const auto scenarios = scenarios_end - paths.begin();
  if (scenarios > 1) {
    throw UsageError(fmt::format("plan migration: {} and {} are both scenarios, and one cluster has one", paths[0],
                                 paths[1]));
  }
  const std::vector<fs::path> files(scenarios_end, paths.end());
  Given given;
  tools::ClusterToMigrate& cluster = given.cluster;
  if (!files.empty()) cluster = tools::read_cluster_to_migrate(files);
  if (scenarios == 1) {
    if (cluster.zookeeper) {
      throw UsageError(fmt::format("plan migration: ZooKeeper's data knows the cluster better than {}: leave that out",
                                   paths[0]));
    }
    given.text = scenario::scenario_text(paths[0]);
    given.path = paths[0];
    refuse_kraft(given);
    cluster.counts_all_brokers = true;
  } else {
    const tools::Imported imported = tools::import_cluster(files);
    const bool is_stale = cluster.zookeeper && !cluster.zookeeper->incomplete.empty();
    cluster.knows_brokers = imported.knows_brokers && !is_stale;
    cluster.knows_topics = imported.knows_topics && !is_stale;
    given.text = imported.scenario;
    given.path = "imported.json";
  }
  cluster.spec =
      scenario::read_text(given.text, given.path, {.overrides = {}, .only = scenario::Coordination::kZookeeper})
          .clusters.front();
  return given;
}

/// The cluster moves with nothing else to do than to take some records, so that it is seen when it does not: what the
/// scenario has of faults and work is left out.
void simulate(const Given& given, const Arguments& arguments, tools::PlannedMigration& plan) {
  const auto brokers = static_cast<std::int64_t>(given.cluster.spec.brokers.size());
  const Pause restart = pause_of(arguments["restart"].as<std::string>());
  const kraft::Duration length = kBeside + brokers * (kForEachBroker + 2 * restart.high);
  const scenario::Scenario scenario = scenario::read_text(
      given.text, given.path,
      {.overrides = {{"/duration", scenario::duration_value(length)},
                     {"/migration/restart",
                      restart.low == restart.high
                          ? scenario::duration_value(restart.low)
                          : fmt::format(R"({{"uniform": ["{}", "{}"]}})", scenario::duration_value(restart.low),
                                        scenario::duration_value(restart.high))},
                     {"/cluster/controllers/count", std::to_string(arguments["controllers"].as<int>())},
                     {"/cluster/controllers/kraft_version", flag(arguments, "static-quorum") ? "0" : "1"},
                     {"/faults", "[]"},
                     {"/workload", R"([{"clients": {"producers": 1}}])"},
                     {"/expect", "[]"}},
       .only = scenario::Coordination::kMigration});
  const scenario::SeedRange range = seeds(arguments);
  Tally tally(range.count(), arguments);
  watch_for_interrupt();
  const auto keep_going = [&] {
    tally.show();
    return !interrupted();
  };
  scenario::SweepResult result = scenario::sweep(scenario, range, jobs(arguments), {.keep_going = keep_going},
                                                 [&](const scenario::RunResult& run) { tally.add(run); });
  const auto broken = std::erase_if(
      result.runs, [](const scenario::RunResult& run) { return run.verdict != scenario::Verdict::kHeld; });
  if (broken > 0)
    fmt::print(stderr, "kraftsim: {} of {} runs did not hold; they count for nothing\n", broken, range.count());
  report::add_lengths(plan, scenario, result.runs);
  if (!interrupted()) plan.trials = report::migration_trials();
}

int plan_main(const Arguments& arguments) {
  std::vector<std::string> given = operands(arguments);
  if (given[0] != "migration") throw UsageError("'plan' can plan a migration: kraftsim plan migration CLUSTER...");
  given.erase(given.begin());
  tools::PlannedMigration plan;
  try {
    const Given known = cluster_of(given);
    plan = tools::plan_migration(known.cluster, {.controllers = arguments["controllers"].as<int>(),
                                                 .static_quorum = flag(arguments, "static-quorum")});
    if (!flag(arguments, "no-runs") && plan.unknown.empty()) simulate(known, arguments, plan);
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
