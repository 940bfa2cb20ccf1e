// `schema`: the formats, as JSON Schema or as a reference for people. What it prints for scenarios and profiles is
// committed under scenarios/, where editors find it; a test holds the two together.
#include "sim/scenario/schema.hpp"

#include <fmt/format.h>

#include "sim/cli/common.hpp"
#include "sim/cli/exit_code.hpp"
#include "sim/cli/results/layouts.hpp"
#include "sim/support/suggest.hpp"

namespace kraftsim::cli {
namespace {

int schema_main(const Arguments& arguments) {
  const std::vector<std::string> given = operands(arguments);
  const std::string name = given.empty() ? "scenario" : given.front();
  if (name == "scenario" || name == "profile") {
    print(scenario::json_schema(name));
  } else if (name == "result") {
    print(results::schema_text());
  } else if (name == "reference") {
    print(scenario::reference());
  } else {
    const std::string meant = scenario::nearest(name, {"scenario", "profile", "result", "reference"});
    throw UsageError(fmt::format("unknown schema '{}'{}", name, did_you_mean(meant)));
  }
  return kHeld;
}

}  // namespace

Command schema_command() {
  return {
      .name = "schema",
      .summary = "print the JSON Schema of scenarios, profiles or results",
      .operands = "[scenario|profile|result|reference]",
      .least = 0,
      .most = 1,
      .help =
          "Prints a JSON Schema (draft 2020-12); the default is the scenario schema. 'kraftsim schema\n"
          "reference' prints the scenario format as Markdown.\n\n"
          "  kraftsim schema > scenario.schema.json\n"
          "  kraftsim schema result",
      .options = [](Options&) {},
      .run = schema_main,
      .first_operands = [] { return std::vector<std::string>{"scenario", "profile", "result", "reference"}; },
  };
}

}  // namespace kraftsim::cli
