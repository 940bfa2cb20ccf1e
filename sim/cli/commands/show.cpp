// `show`: the text of a scenario, so that a built-in one can be saved and edited.
#include "sim/cli/common.hpp"
#include "sim/cli/exit_code.hpp"
#include "sim/scenario/built_in.hpp"

namespace kraftsim::cli {
namespace {

int show_main(const Arguments& arguments) {
  print(scenario::scenario_text(operands(arguments).front()));
  return kHeld;
}

}  // namespace

Command show_command() {
  return {
      .name = "show",
      .summary = "print a built-in scenario",
      .operands = "NAME",
      .least = 1,
      .most = 1,
      .help =
          "Prints a scenario as it is stored. A built-in scenario is a starting point for your own.\n\n"
          "  kraftsim show demo_like_for_like > mine.json",
      .options = [](Options&) {},
      .run = show_main,
      .takes_scenarios = true,
  };
}

}  // namespace kraftsim::cli
