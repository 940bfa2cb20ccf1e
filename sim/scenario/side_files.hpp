// A scenario finds its profile and its checkpoint relative to its own directory. These functions keep the references
// valid when the scenario is written elsewhere, or when the checkpoint is moved.
#pragma once

#include <filesystem>
#include <optional>
#include <string>

#include "sim/support/document.hpp"
#include "sim/support/json_text.hpp"

namespace kraftsim::scenario {

/// Adjusts a valid scenario that was read from `from` for writing it to `to`. Returns the copy of its profile that
/// must be written as well, if any; that copy never replaces a file or hides a built-in profile.
[[nodiscard]] std::optional<Source> relocate(Document& scenario, const std::filesystem::path& from,
                                             const std::filesystem::path& to);

/// The text of the scenario at `path`, with `suffix` appended to the name of its checkpoint if that is `checkpoint`.
/// Any other text is returned unchanged.
[[nodiscard]] std::string with_checkpoint_suffix(std::string text, const std::filesystem::path& path,
                                                 const std::filesystem::path& checkpoint, const std::string& suffix);

}  // namespace kraftsim::scenario
