// A run's result as a document, for results files and for other processes. A run that is read back gives the same
// reports, byte for byte.
//
// Members (kept_members.hpp) and enumerators are stored by name, and one that is missing or unknown is an error. Adding
// or renaming one therefore needs a new format, and a row in sim/analysis/search/detail/upgrade.cpp.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "sim/run/run.hpp"
#include "sim/support/document.hpp"

namespace kraftsim::report {

[[nodiscard]] scenario::Document saved_run(const scenario::RunResult& run);
/// Throws std::exception for any other document.
[[nodiscard]] scenario::RunResult parse_run(scenario::Document json);

/// The metrics and table columns that this build saves. A file lists them, so that a later build knows which of its own
/// were not recorded (Measures::not_recorded).
[[nodiscard]] std::vector<std::string> recorded_names();

}  // namespace kraftsim::report
