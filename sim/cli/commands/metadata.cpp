// `metadata`: what a cluster's metadata log or snapshot says, as a tree of directories.
#include <unistd.h>

#include <iostream>
#include <iterator>
#include <memory>
#include <sstream>

#include <fmt/format.h>

#include "sim/cli/common.hpp"
#include "sim/cli/diagnostics.hpp"
#include "sim/cli/exit_code.hpp"
#include "sim/ops/storage/metadata_shell.hpp"

namespace kraftsim::cli {
namespace {

namespace po = boost::program_options;

/// Lines from standard input, until its end.
void converse(tools::MetadataShell& shell) {
  const bool asks = isatty(STDIN_FILENO) != 0;
  if (asks) fmt::print("Commands (Ctrl-D to exit):\n{}", tools::MetadataShell::help());
  for (std::string line;;) {
    if (asks) std::cout << shell.working_directory() << " >> " << std::flush;
    if (!std::getline(std::cin, line)) break;
    std::istringstream in(line);
    const std::vector<std::string> words{std::istream_iterator<std::string>(in), {}};
    if (!words.empty() && (words.front() == "exit" || words.front() == "quit")) return;
    shell.run(words, std::cout, std::cerr);
  }
  if (asks) std::cout << '\n';
}

void metadata_options(Options& options) {
  options.add_options()("format", po::value<std::string>()->value_name("text|json")->default_value("text"),
                        "output format");
}

int metadata_main(const Arguments& arguments) {
  const std::vector<std::string> given = operands(arguments);
  if (given[0] != "shell") throw UsageError(fmt::format("expected the subcommand 'shell', got '{}'", given[0]));
  const std::string format = arguments["format"].as<std::string>();
  if (format != "text" && format != "json") {
    throw UsageError(fmt::format("--format: expected one of text|json, got '{}'", format));
  }
  try {
    const auto state = std::make_shared<const tools::ClusterState>(tools::read_cluster_state(given[1]));
    if (const std::string newer = state->newer_feature(); !newer.empty()) {
      print_diagnostic("note: {}; fields that it adds are not shown\n", newer);
    }
    tools::MetadataShell shell(tools::metadata_tree(state), format == "json");
    if (given.size() > 2)
      return shell.run({given.begin() + 2, given.end()}, std::cout, std::cerr) ? kHeld : kBadScenario;
    converse(shell);
  } catch (const tools::FileError& error) {
    print_diagnostic("kraftsim: {}\n", error.what());
    return kBadScenario;
  }
  return kHeld;
}

}  // namespace

Command metadata_command() {
  return {
      .name = "metadata",
      .summary = "browse a cluster's metadata: topics, brokers, configuration, quotas and ACLs",
      .operands = "shell PATH [COMMAND...]",
      .least = 2,
      .most = kManyFiles,
      .help =
          "Reads a node's log directory or a single .checkpoint or .log file, or a copy of one, and presents\n"
          "the metadata as a directory tree, like kafka-metadata-shell but without Java. Runs COMMAND if it is\n"
          "given, and otherwise starts an interactive shell with these commands:\n\n"
          "  ls, cat, tree, find   take paths, which may contain the wildcards *, ? and {a,b}\n"
          "  cd, pwd, exit\n\n"
          "  kraftsim metadata shell /var/lib/kafka/metadata ls /image/topics/byName\n"
          "  kraftsim metadata shell bootstrap.checkpoint tree /image/features\n"
          "  kraftsim metadata shell /var/lib/kafka/metadata cat '/image/topics/byName/pay*/0' --format json",
      .options = metadata_options,
      .run = metadata_main,
      .first_operands = [] { return std::vector<std::string>{"shell"}; },
  };
}

}  // namespace kraftsim::cli
