// `storage`: a node's log directories before its first start.
#include <chrono>
#include <iostream>
#include <random>

#include <fmt/format.h>

#include "sim/cli/common.hpp"
#include "sim/cli/diagnostics.hpp"
#include "sim/cli/exit_code.hpp"
#include "sim/ops/bad_request.hpp"
#include "sim/ops/log_file.hpp"
#include "sim/ops/storage/storage.hpp"

namespace kraftsim::cli {
namespace {

namespace po = boost::program_options;
namespace fs = std::filesystem;

/// As Kafka draws them: none that it reserves, and none that a command line takes for an option.
kraft::Uuid random_uuid() {
  // tidy: allow(random-device) because ids of real disks and clusters must differ from all others
  std::random_device random;
  kraft::Uuid id;
  do {
    id.high = (std::uint64_t{random()} << 32U) | random();
    id.low = (std::uint64_t{random()} << 32U) | random();
  } while (id.high == 0 || line(id).starts_with('-'));
  return id;
}

void add_format_options(Options& options) {
  const auto text = [](const char* name) { return po::value<std::string>()->default_value("", "")->value_name(name); };
  const auto texts = [](const char* name) {
    return po::value<std::vector<std::string>>()->default_value({}, "")->value_name(name);
  };
  options.add_options()
      ("cluster-id,t", text("ID"), "cluster ID, which must be the same on every node")
      ("standalone,s", po::bool_switch(), "make this controller the only initial voter; others can be added later")
      ("initial-controllers,I", text("LIST"), "initial voters: ID@HOST:PORT:DIRECTORY,...")
      ("no-initial-controllers,N", po::bool_switch(), "format a node that joins an existing cluster")
      ("release-version,r", text("VERSION"), "format for this Kafka release, from 3.3 to 4.4 (normally 4.1)")
      ("feature,f", texts("NAME=LEVEL"), "override the initial level of a feature; may be repeated")
      ("add-scram,S", texts("USER"),
       "add an initial SCRAM credential, such as SCRAM-SHA-256=[name=alice,password=secret]; may be repeated")
      ("ignore-formatted,g", po::bool_switch(), "skip directories that are already formatted");
}

void storage_options(Options& options) {
  options.add_options()("config,c", po::value<std::string>()->value_name("FILE"), "the node's server.properties");
  add_format_options(options);
}

void expect_no_format_options(const Arguments& arguments, const std::string& verb) {
  Options only_format;
  add_format_options(only_format);
  for (const auto& option : only_format.options()) {
    if (!arguments[option->long_name()].defaulted()) {
      throw UsageError(fmt::format("--{} applies only to 'storage format', not to '{}'", option->long_name(), verb));
    }
  }
}

tools::FormatRequest format_request(const Arguments& arguments) {
  const auto text = [&](const char* name) { return arguments[name].as<std::string>(); };
  const bool listed = !text("initial-controllers").empty();
  if (flag(arguments, "standalone") + flag(arguments, "no-initial-controllers") + listed > 1) {
    throw UsageError("--standalone, --initial-controllers and --no-initial-controllers are mutually exclusive");
  }
  return {.cluster_id = text("cluster-id"),
          .standalone = flag(arguments, "standalone"),
          .no_initial_controllers = flag(arguments, "no-initial-controllers"),
          .initial_controllers = text("initial-controllers"),
          .release_version = text("release-version"),
          .features = arguments["feature"].as<std::vector<std::string>>(),
          .scram = arguments["add-scram"].as<std::vector<std::string>>(),
          .ignore_formatted = flag(arguments, "ignore-formatted"),
          .new_id = random_uuid,
          .now = kraft::Time(std::chrono::system_clock::now().time_since_epoch())};
}

/// meta.properties is what makes a directory count as formatted. It is written last, after every other file of every
/// directory. So a disk that is full before that leaves no directory that Kafka would start on.
void format_all(const tools::FormatPlan& plan) {
  for (const auto& [dir, what] : plan.unreadable) {
    print_diagnostic("kraftsim: {}\n", what);
    fmt::print("I/O error trying to read log directory {}. Ignoring...\n", dir);
  }
  if (plan.directories.empty()) fmt::print("All of the log directories are already formatted.\n");
  OutputFiles files;
  const auto add = [&](const std::string& dir, const kraft::node::File& file) {
    files.add(fs::path(dir) / file.path, file.content);
  };
  for (const auto& dir : plan.directories) {
    fmt::print("Formatting {} {} with metadata.version {}.\n", dir.kind, dir.path, plan.metadata_version);
    for (std::size_t i = 0; i + 1 < dir.files.size(); ++i) add(dir.path, dir.files[i]);
  }
  for (const auto& dir : plan.directories) add(dir.path, dir.files.back());
  files.write();
}

int storage_main(const Arguments& arguments) {
  const std::string verb = operands(arguments)[0];
  if (verb != "format" && verb != "info" && verb != "random-uuid") {
    throw UsageError(fmt::format("expected the subcommand 'format', 'info' or 'random-uuid', got '{}'", verb));
  }
  if (verb != "format") expect_no_format_options(arguments, verb);
  if (verb == "random-uuid") return print(line(random_uuid()) + "\n"), kHeld;
  if (arguments.count("config") == 0) throw UsageError("--config FILE is required: the node's server.properties");
  try {
    const tools::NodeSettings node = tools::read_node_settings(arguments["config"].as<std::string>());
    if (verb == "info") return tools::print_storage_info(node, std::cout) ? kHeld : kViolated;
    format_all(tools::plan_format(node, format_request(arguments)));
  } catch (const tools::BadRequest& error) {
    throw UsageError(error.what());
  } catch (const tools::FileError& error) {
    print_diagnostic("kraftsim: {}\n", error.what());
    return kBadScenario;
  }
  return kHeld;
}

}  // namespace

Command storage_command() {
  return {
      .name = "storage",
      .summary = "format a node's log directories or show their status",
      .operands = "format|info|random-uuid",
      .least = 1,
      .most = 1,
      .help =
          "An equivalent of kafka-storage that does not need Java. It writes the same files and rejects the\n"
          "same inputs as Kafka 4.1, so the directories work with 4.1 and every later release. With\n"
          "--release-version 4.2, 4.3 or 4.4 it follows that release, and older releases cannot start on them.\n\n"
          "  random-uuid   print a new cluster or directory ID\n"
          "  format        prepare the directories in server.properties for the node's first start\n"
          "  info          show their cluster and node IDs; the exit code is 1 if there is a problem\n\n"
          "Unless controller.quorum.voters is set, formatting a controller requires --standalone,\n"
          "--initial-controllers or --no-initial-controllers.\n\n"
          "  kraftsim storage format -c server.properties -t \"$(kraftsim storage random-uuid)\" --standalone\n"
          "  kraftsim storage format -c broker.properties -t CLUSTER_ID -r 4.0 -f group.version=0\n"
          "  kraftsim storage info -c server.properties",
      .options = storage_options,
      .run = storage_main,
      .first_operands = [] { return std::vector<std::string>{"format", "info", "random-uuid"}; },
  };
}

}  // namespace kraftsim::cli
