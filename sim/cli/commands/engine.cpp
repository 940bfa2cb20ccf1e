// `engine`: manages the Kafka releases that the Kafka engine runs, and has the tools for those who change Kafka.
#include <algorithm>
#include <stdexcept>
#include <string>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <nlohmann/json.hpp>

#include "sim/cli/common.hpp"
#include "sim/cli/diagnostics.hpp"
#include "sim/cli/exit_code.hpp"
#include "sim/cli/interrupt.hpp"
#include "sim/model/kafka_engine/error.hpp"
#include "sim/model/kafka_engine/machine/cache.hpp"
#include "sim/model/kafka_engine/machine/coverage.hpp"
#include "sim/model/kafka_engine/machine/host_sources.hpp"
#include "sim/model/kafka_engine/machine/installation.hpp"
#include "sim/model/kafka_engine/releases.hpp"
#include "sim/support/suggest.hpp"

namespace kraftsim::cli {
namespace engine_subcommands {
namespace {

using Json = nlohmann::ordered_json;

/// All names are checked before the first release is installed or removed.
std::vector<std::string> releases_named(const std::vector<std::string>& names) {
  std::vector<std::string> releases;
  for (const std::string& name : names) {
    if (name.empty()) throw UsageError("expected a release such as 4.1.1, got ''");
    try {
      const std::string release = external::supported_release(name);
      if (std::ranges::count(releases, release) == 0) releases.push_back(release);
    } catch (const external::EngineError& error) {
      throw UsageError(error.what());
    }
  }
  return releases;
}

Json json_of(const external::Installation& installation) {
  return {{"release", installation.release}, {"directory", installation.directory.string()}};
}

void print_json(const Json& document) { print(document.dump(2, ' ', false, Json::error_handler_t::replace) + "\n"); }

void install(const Arguments& arguments, std::vector<std::string> releases, bool as_json) {
  if (releases.empty() && !flag(arguments, "coverage")) releases.emplace_back(external::kReleases.back());
  const auto progress = [&](const std::string& line) {
    if (!flag(arguments, "quiet")) print_diagnostic("{}\n", line);
  };
  Json installed = Json::array();
  for (const std::string& release : releases) {
    const external::Installation installation = external::install(release, progress);
    installed.push_back(json_of(installation));
    if (!as_json) print(fmt::format("Kafka {} is installed in {}\n", release, installation.directory.string()));
  }
  if (flag(arguments, "coverage")) {
    const std::string directory = external::install_coverage(progress).string();
    if (!as_json) print(fmt::format("JaCoCo is installed in {}\n", directory));
  }
  if (as_json) print_json({{"installed", installed}});
}

void list(bool as_json) {
  const std::string cache = external::cache_directory().string();
  const std::vector<external::Installation> installations = external::installed();
  if (as_json) {
    Json installed = Json::array();
    for (const external::Installation& installation : installations) installed.push_back(json_of(installation));
    print_json({{"cache", cache}, {"installed", installed}, {"supported", external::kReleases}});
    return;
  }
  std::string text = "release  status\n";
  for (const std::string_view release : external::kReleases) {
    const bool is_installed = std::ranges::count(installations, release, &external::Installation::release) > 0;
    text += fmt::format("{:<9}{}\n", release, is_installed ? "installed" : "available");
  }
  print(fmt::format("{}\ncache: {}\n", text, cache));
}

void remove(const std::vector<std::string>& releases, bool as_json) {
  if (releases.empty()) throw UsageError("'engine remove' requires RELEASE...");
  Json removed = Json::array();
  for (const std::string& release : releases) {
    const bool was_installed = external::uninstall(release);
    if (was_installed) removed.push_back(release);
    if (!as_json) print(fmt::format("Kafka {} was {}\n", release, was_installed ? "removed" : "not installed"));
  }
  if (as_json) print_json({{"removed", removed}});
}

int coverage(const Arguments& arguments, const std::vector<std::string>& files) {
  if (files.size() != 1 || !arguments.contains("kafka-home") ||
      arguments.contains("diff") == arguments.contains("baseline")) {
    throw UsageError("'engine coverage' requires one FILE, --kafka-home, and either --diff or --baseline");
  }
  const auto value = [&](const char* option) {
    return arguments.contains(option) ? arguments[option].as<std::string>() : std::string();
  };
  try {
    const bool has_executed =
        external::report_coverage({.data = files.front(),
                                   .kafka_home = value("kafka-home"),
                                   .diff = value("diff"),
                                   .baseline = value("baseline")},
                                  [](std::string_view line) { print(fmt::format("{}\n", line)); });
    return has_executed ? kHeld : kInconclusive;
  } catch (const std::invalid_argument& error) {
    throw UsageError(error.what());
  }
}

const std::vector<std::string>& subcommands() {
  // tidy: allow(static) because it is a constant table.
  static const std::vector<std::string> kNames{"install", "list", "remove", "coverage", "junit"};
  return kNames;
}

int run(const Arguments& arguments) {
  std::vector<std::string> names = operands(arguments);
  const std::string subcommand = names.front();
  names.erase(names.begin());
  const bool as_json = format(arguments) == Format::kJson;
  watch_for_interrupt();
  if (subcommand == "install") {
    install(arguments, releases_named(names), as_json);
  } else if (subcommand == "remove") {
    remove(releases_named(names), as_json);
  } else if (subcommand == "coverage") {
    return coverage(arguments, names);
  } else if (subcommand != "list" && subcommand != "junit") {
    throw UsageError(fmt::format("expected the subcommand '{}', got '{}'{}", fmt::join(subcommands(), "', '"),
                                 subcommand, did_you_mean(scenario::nearest(subcommand, subcommands()))));
  } else if (!names.empty()) {
    throw UsageError(fmt::format("too many arguments for 'engine {}': '{}'", subcommand, names.front()));
  } else if (subcommand == "list") {
    list(as_json);
  } else {
    print(std::string(external::host_source("tools/KraftsimReplayTest.java")));
  }
  return kHeld;
}

void add_options(Options& options) {
  add_format_option(options);
  options.add_options()("quiet,q", boost::program_options::bool_switch(), "do not show progress");
  namespace po = boost::program_options;
  auto add = options.add_options();
  add("coverage", po::bool_switch(), "install: fetch JaCoCo, which 'swarm --coverage' needs");
  add("kafka-home", po::value<std::string>()->value_name("DIR"), "coverage: the changed build of Kafka");
  add("diff", po::value<std::string>()->value_name("PATCH"), "coverage: the change, as a unified diff");
  add("baseline", po::value<std::string>()->value_name("DIR|RELEASE"), "coverage: the build before the change");
}

}  // namespace
}  // namespace engine_subcommands

Command engine_command() {
  return {
      .name = "engine",
      .summary = "manage the Kafka releases for --engine kafka, and test changes to Kafka",
      .operands = "install|list|remove [RELEASE...] | coverage FILE | junit",
      .least = 1,
      .most = kManyFiles,
      .help =
          "The Kafka engine runs Apache Kafka's own Raft client and controller inside the simulation. It needs\n"
          "JDK 25 or later, from JAVA_HOME or PATH. Only 'engine install' downloads anything.\n\n"
          "  install   fetch the jars of a release with Maven and build the host; the default is the newest\n"
          "  list      show the supported releases, and which of them are installed\n"
          "  remove    delete a release from the cache\n"
          "  coverage  show which changed lines a 'swarm --coverage FILE' executed; exit code 4 if none\n"
          "  junit     print a JUnit 5 test that replays saved failures against a build of Kafka\n\n"
          "A series such as 4.1 means its first release. To run an unpacked distribution or a local build\n"
          "instead, pass --kafka-home DIR to the command that simulates. Environment variables:\n\n"
          "  KRAFTSIM_ENGINE_DIR            the cache; default $XDG_CACHE_HOME/kraftsim/engines\n"
          "  KRAFTSIM_ENGINE_TIMEOUT        seconds after which a JVM that does not respond is killed; default 60\n"
          "  KRAFTSIM_ENGINE_JAVA_OPTIONS   additional JVM options, such as -Xmx2g\n"
          "  KRAFTSIM_ENGINE_COMMAND        a program that implements the engine protocol, instead of the JVM\n\n"
          "  kraftsim engine list\n"
          "  kraftsim engine install 4.4.0 3.9.2\n"
          "  kraftsim engine remove 3.9.2\n"
          "  kraftsim engine coverage swarm.exec --kafka-home ~/kafka --diff my.patch",
      .options = engine_subcommands::add_options,
      .run = engine_subcommands::run,
      .first_operands = [] { return engine_subcommands::subcommands(); },
  };
}

}  // namespace kraftsim::cli
