// The command line's side of the options that it shares with Python (sim/support/options.hpp).
// A command declares the table of a default settings object, and later reads into the table of its own.
#pragma once

#include "sim/cli/command.hpp"
#include "sim/support/options.hpp"

namespace kraftsim::cli {

/// The help shows the present values as the defaults.
void add_options(Options& options, const scenario::OptionTable& table);
/// Sets the options that were given. Throws OptionError.
void read_options(const Arguments& arguments, const scenario::OptionTable& table);

template <class Settings> [[nodiscard]] Settings read_settings(const Arguments& arguments) {
  Settings settings;
  read_options(arguments, options_of(settings));
  return settings;
}

}  // namespace kraftsim::cli
