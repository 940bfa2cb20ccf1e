// `version`: which build this is, and which formats it writes. Whoever keeps seeds to replay them keeps this with
// them: another source of random numbers would give other runs.
#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "sim/cli/common.hpp"
#include "sim/cli/exit_code.hpp"
#include "sim/support/build.hpp"

namespace kraftsim::cli {
namespace {

constexpr int kScenarioVersion = 1;
constexpr const char* kRandom = "xoshiro256++ by splitmix64";

int version_main(const Arguments& arguments) {
  const report::Build built = report::this_build();
  if (format(arguments) != Format::kJson) {
    print(fmt::format("kraftsim {} ({}, {})\n", built.version, built.commit, built.compiler));
    return kHeld;
  }
  const nlohmann::ordered_json object{{"version", built.version},
                                      {"commit", built.commit},
                                      {"compiler", built.compiler},
                                      {"scenario_version", kScenarioVersion},
                                      {"random", kRandom}};
  print(object.dump(2) + "\n");
  return kHeld;
}

}  // namespace

Command version_command() {
  return {
      .name = "version",
      .summary = "print the version, commit and compiler",
      .operands = "",
      .least = 0,
      .most = 0,
      .help =
          "Prints the version, commit and compiler of this build.\n\n"
          "  kraftsim version --format json",
      .options = [](Options& options) { add_format_option(options); },
      .run = version_main,
  };
}

}  // namespace kraftsim::cli
