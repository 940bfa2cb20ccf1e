// Renders the command table as help text and as JSON. tools/schema generates docs/cli.md from the JSON,
// so that the manual and the help cannot differ. It knows nothing about what a command does.
#pragma once

#include <string>

#include "sim/cli/command.hpp"

namespace kraftsim::cli {

/// The options of a command, including --help.
[[nodiscard]] Options options_of(const Command& command);

/// `kraftsim help`.
[[nodiscard]] std::string overview_help();
/// `kraftsim help COMMAND`.
[[nodiscard]] std::string command_help(const Command& command);
/// `kraftsim help --format json`: all groups, commands, options and exit codes.
[[nodiscard]] std::string help_json();

}  // namespace kraftsim::cli
