// `quorum`: how the controllers stand, from the files of their nodes.
#include "sim/ops/quorum/quorum.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "sim/cli/common.hpp"
#include "sim/cli/exit_code.hpp"
#include "sim/ops/import/import.hpp"
#include "sim/ops/quorum/quorum_evidence.hpp"
#include "sim/ops/quorum/quorum_problems.hpp"

namespace kraftsim::cli {
namespace {

namespace po = boost::program_options;

void quorum_options(Options& options) {
  options.add_options()("status", po::bool_switch(), "leader, epoch and voters only")(
      "replication", po::bool_switch(), "how far each node's log reaches only");
}

int quorum_main(const Arguments& arguments) {
  const std::vector<std::string> given = operands(arguments);
  if (given[0] != "describe") throw UsageError("'quorum' can describe: kraftsim quorum describe PATH...");
  tools::Quorum quorum;
  try {
    quorum = tools::read_quorum({given.begin() + 1, given.end()});
  } catch (const tools::FileError& error) {
    fmt::print(stderr, "kraftsim: {}\n", error.what());
    return kBadScenario;
  }
  const bool all = !flag(arguments, "status") && !flag(arguments, "replication");
  if (all || flag(arguments, "status")) print(tools::status(quorum));
  if (all) print("\n");
  if (all || flag(arguments, "replication")) print(tools::replication(quorum));
  const bool is_newer =
      std::ranges::any_of(quorum.nodes, [](const tools::QuorumNode& node) { return !node.newer_format().empty(); });
  std::vector<tools::Problem> problems = tools::find_problems(quorum);
  if (!is_newer) std::ranges::move(tools::find_timeout_conflicts(quorum), std::back_inserter(problems));
  for (const tools::Problem& problem : problems) fmt::print(stderr, "\n{}", tools::text(problem));
  for (const tools::Problem& unknown : tools::missing_evidence(quorum))
    fmt::print(stderr, "\n{}", tools::text(unknown));
  if (std::ranges::count(problems, tools::Problem::Severity::kProblem, &tools::Problem::severity) > 0) return kViolated;
  return is_newer ? kInconclusive : kHeld;
}

}  // namespace

Command quorum_command() {
  return {
      .name = "quorum",
      .summary = "say how a cluster's controllers stand and what keeps them from working, from their files",
      .operands = "describe PATH...",
      .least = 2,
      .most = kManyFiles,
      .help =
          "Reads the log directories and settings (as import does) of a cluster's nodes, copies will do, and prints\n"
          "what kafka-metadata-quorum describe would, though no controller runs. HighWatermark is how far a\n"
          "majority of the voters has the log. -1 means unknown. Standard error lists problems, each with a tested\n"
          "fix and its preconditions or a pointer to Kafka's documentation, and the checks that lack their files.\n"
          "Exit code 1: there are problems. Exit code 4: the files are newer than this kraftsim.\n\n"
          "  kraftsim quorum describe controller-1/metadata controller-1/server.properties controller-2/...\n"
          "  kraftsim run election_leader_killed --log-dirs disks; kraftsim quorum describe disks/*",
      .options = quorum_options,
      .run = quorum_main,
  };
}

}  // namespace kraftsim::cli
