// `log`: what lies in a metadata log's files.
#include <iostream>

#include "sim/cli/command.hpp"
#include "sim/cli/exit_code.hpp"
#include "sim/ops/storage/dump_log.hpp"

namespace kraftsim::cli {
namespace {

int log_main(const Arguments& arguments) {
  const std::vector<std::string> given = operands(arguments);
  if (given[0] != "dump") throw UsageError("expected the subcommand 'dump', got '" + given[0] + "'");
  bool good = true;
  for (std::size_t i = 1; i < given.size(); ++i) good = tools::dump_log(given[i], std::cout, std::cerr) && good;
  return good ? kHeld : kBadScenario;
}

}  // namespace

Command log_command() {
  return {
      .name = "log",
      .summary = "dump metadata log segments, snapshots and indexes",
      .operands = "dump FILE...",
      .least = 2,
      .most = kManyFiles,
      .help =
          "Prints the segments, snapshots and indexes of a __cluster_metadata log and decodes their records,\n"
          "like kafka-dump-log --cluster-metadata-decoder but without Java.\n\n"
          "Errors in a file are reported on stderr with their byte position, and the exit code is then 3.\n\n"
          "  kraftsim log dump /var/lib/kafka/__cluster_metadata-0/*.log\n"
          "  kraftsim log dump bootstrap.checkpoint",
      .options = [](Options&) {},
      .run = log_main,
      .first_operands = [] { return std::vector<std::string>{"dump"}; },
  };
}

}  // namespace kraftsim::cli
