// Writes the scenarios that a search has found into its --out directory.
// They remain valid there, although their side files are relative to the given scenario.
#pragma once

#include <filesystem>
#include <optional>
#include <string>

#include "sim/support/document.hpp"

namespace kraftsim::cli {

/// Creates the directories on the way, and returns the path. Throws OutputError.
std::string write_found(const std::filesystem::path& path, const std::string& text);
/// `source` is the scenario that `document` was derived from, if any. Its references are adjusted in `document`.
std::string write_found_scenario(scenario::Document& document, const std::optional<std::string>& source,
                                 const std::filesystem::path& path);

}  // namespace kraftsim::cli
