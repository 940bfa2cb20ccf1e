// Profiles: named files of latencies and service times, each number with its source.
//
// The `profiles/` beside a scenario is looked at first, then the built-in ones. A built-in scenario takes built-in
// profiles only, so that it runs the same everywhere.
#pragma once

#include <filesystem>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/support/json_text.hpp"

namespace kraftsim::scenario {

/// The profile of that name for a scenario in `folder`, or none. Without a folder: a built-in one.
[[nodiscard]] std::optional<Source> find_profile(std::string_view name,
                                                 const std::optional<std::filesystem::path>& folder);
/// All names that `find_profile` knows there, sorted.
[[nodiscard]] std::vector<std::string> profile_names(const std::optional<std::filesystem::path>& folder);

}  // namespace kraftsim::scenario
