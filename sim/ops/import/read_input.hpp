// Reads operands that are either one scenario or the files of a real cluster, which are then imported.
// The import keeps the replica placement in memory, so nothing is written unless the caller asks for it.
#pragma once

#include <string>
#include <vector>

#include "sim/scenario/scenario_input.hpp"

namespace kraftsim::tools {

struct InputOptions {
  bool anonymous = false;     // as ImportOptions::anonymous; requires `save_as`
  std::string save_as{};      // a .json file for the imported scenario; empty: it is not saved
  std::string save_option{};  // names `save_as` in errors
};

/// Throws FileError, BadRequest, scenario::ScenarioError and scenario::OutputError.
[[nodiscard]] scenario::ScenarioInput read_scenario_input(const std::vector<std::string>& paths,
                                                          const InputOptions& options);

}  // namespace kraftsim::tools
