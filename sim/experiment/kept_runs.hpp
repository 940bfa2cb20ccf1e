// Saved results: one line of JSON for each run, so that a sweep can be sharded and resumed. A run that is read back
// gives the same reports, byte for byte.
//
// Format 1 stored members by position. Format 2 stores them by name (kept_members.hpp) and stores enumerators by their
// names in JSON results. Readers ignore unknown members, so adding one does not need a new format.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "sim/run/run.hpp"

namespace kraftsim::report {

inline constexpr int kKeptFormat = 2;

/// A line of a results file starts with a checksum of its text.
[[nodiscard]] std::string with_checksum(const std::string& text);
/// Throws std::runtime_error unless the checksum matches.
[[nodiscard]] std::string_view without_checksum(std::string_view line);

/// One line, without a line break.
[[nodiscard]] std::string kept_text(const scenario::RunResult& run);
/// Throws std::exception for text that is not a run in this format.
[[nodiscard]] scenario::RunResult kept_run(std::string_view text, int format = kKeptFormat);

/// The metrics and table columns that this build saves. A file lists them, so that a later build knows which of its own
/// were not recorded (Measures::not_recorded).
[[nodiscard]] std::vector<std::string> recorded_names();

}  // namespace kraftsim::report
