// `quorum`: how the controllers stand, from the files of their nodes.
#include "sim/ops/quorum/quorum.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "sim/cli/common.hpp"
#include "sim/cli/exit_code.hpp"
#include "sim/ops/import/import.hpp"
#include "sim/ops/quorum/quorum_evidence.hpp"
#include "sim/ops/quorum/quorum_problems.hpp"
#include "sim/ops/quorum/quorum_report.hpp"

namespace kraftsim::cli {
namespace {

namespace po = boost::program_options;

void quorum_options(Options& options) {
  options.add_options()("status", po::bool_switch(), "show only the leader, epoch and voters")(
      "replication", po::bool_switch(), "show only each node's replication progress");
  add_format_option(options);
}

void print_quorum(const Arguments& arguments, const tools::Quorum& quorum) {
  if (quorum.mode() == tools::MetadataMode::kZookeeper) return print(tools::zookeeper_status(quorum));
  const bool all = !flag(arguments, "status") && !flag(arguments, "replication");
  if (all || flag(arguments, "status")) print(tools::status(quorum));
  if (all) print("\n");
  if (all || flag(arguments, "replication")) print(tools::replication(quorum));
}

int quorum_main(const Arguments& arguments) {
  const std::vector<std::string> given = operands(arguments);
  if (given[0] != "describe") throw UsageError(fmt::format("expected the subcommand 'describe', got '{}'", given[0]));
  tools::Quorum quorum;
  try {
    quorum = tools::read_quorum({given.begin() + 1, given.end()});
  } catch (const tools::FileError& error) {
    fmt::print(stderr, "kraftsim: {}\n", error.what());
    return kBadScenario;
  }
  const bool is_newer =
      std::ranges::any_of(quorum.nodes, [](const tools::QuorumNode& node) { return !node.newer_format().empty(); });
  std::vector<tools::Problem> problems = tools::find_problems(quorum);
  if (!is_newer) std::ranges::move(tools::find_timeout_conflicts(quorum), std::back_inserter(problems));
  const tools::Coverage coverage = tools::coverage_of(quorum);
  if (format(arguments) == Format::kJson) {
    print(tools::diagnosis_json(quorum, problems, coverage));
  } else {
    print_quorum(arguments, quorum);
    if (const std::string note = tools::election_note(quorum); !note.empty()) fmt::print(stderr, "\nnote: {}\n", note);
    for (const tools::Problem& problem : problems) fmt::print(stderr, "\n{}", tools::text(problem));
    if (!coverage.unknowns.empty()) fmt::print(stderr, "\nChecks not made:\n");
    for (const std::string& unknown : coverage.unknowns) fmt::print(stderr, "unknown: {}\n", unknown);
  }
  if (std::ranges::count(problems, tools::Problem::Severity::kProblem, &tools::Problem::severity) > 0) return kViolated;
  return is_newer ? kInconclusive : kHeld;
}

}  // namespace

Command quorum_command() {
  return {
      .name = "quorum",
      .summary = "diagnose a KRaft controller quorum offline, from its nodes' files",
      .operands = "describe PATH...",
      .least = 2,
      .most = kManyFiles,
      .help =
          "Reads the log directories and configuration of a cluster's nodes, or copies of them, and prints the\n"
          "same information as kafka-metadata-quorum describe without a running controller. It accepts the same\n"
          "configuration files as 'kraftsim import'. HighWatermark is the offset that a majority of the voters\n"
          "has reached, and -1 means unknown.\n\n"
          "Problems are listed on stderr, each with a tested fix and its preconditions, or with a pointer to\n"
          "Kafka's documentation. Checks that were skipped because files are missing are listed there too.\n"
          "--format json prints all of this on stdout, with a stable code for each problem. A cluster in\n"
          "ZooKeeper mode has no quorum, and gets only the checks that apply to it.\n\n"
          "The exit code is 1 if there are problems, and 4 if the files have a newer format than this kraftsim\n"
          "supports.\n\n"
          "  kraftsim quorum describe controller-*/metadata controller-*/server.properties\n"
          "  kraftsim run election_leader_killed --log-dirs disks   # simulated log directories\n"
          "  kraftsim quorum describe disks/*",
      .options = quorum_options,
      .run = quorum_main,
      .first_operands = [] { return std::vector<std::string>{"describe"}; },
  };
}

}  // namespace kraftsim::cli
