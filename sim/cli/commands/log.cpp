// `log`: what lies in a metadata log's files.
#include <iostream>

#include "sim/cli/command.hpp"
#include "sim/cli/exit_code.hpp"
#include "sim/ops/storage/dump_log.hpp"

namespace kraftsim::cli {
namespace {

int log_main(const Arguments& arguments) {
  const std::vector<std::string> given = operands(arguments);
  if (given[0] != "dump") throw UsageError("'log' can dump: kraftsim log dump FILE...");
  bool good = true;
  for (std::size_t i = 1; i < given.size(); ++i) good = tools::dump_log(given[i], std::cout, std::cerr) && good;
  return good ? kHeld : kBadScenario;
}

}  // namespace

Command log_command() {
  return {
      .name = "log",
      .summary = "print what lies in a metadata log's files",
      .operands = "dump FILE...",
      .least = 2,
      .most = kManyFiles,
      .help = "Prints segments, snapshots and indexes of a __cluster_metadata log, and what their records say, as\n"
              "kafka-dump-log --cluster-metadata-decoder does, without Java. What is wrong with a file goes to\n"
              "standard error with the byte where it is, and the exit code is 3.\n\n"
              "  kraftsim log dump /var/lib/kafka/__cluster_metadata-0/*.log\n"
              "  kraftsim log dump bootstrap.checkpoint",
      .options = [](Options&) {},
      .run = log_main,
  };
}

}  // namespace kraftsim::cli
