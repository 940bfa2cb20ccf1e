// Upgrades results files of earlier formats to today's. The other readers know only today's members and names.
// Both functions throw std::exception for what is not of the stated format.
#pragma once

#include <optional>
#include <string_view>

#include "sim/support/document.hpp"

namespace kraftsim::search {

/// Formats 1 and 2 have lines of plain JSON. Format 1 stores members by position, and format 2 by name.
inline constexpr int kFormat = 3;

/// Returns the format that the header had.
int upgrade_header(scenario::Document& header);
/// A line after the upgraded `header` of a file that has an earlier format. None if it is damaged.
[[nodiscard]] std::optional<scenario::Document> upgraded_result(std::string_view line, int format,
                                                                const scenario::Document& header);

}  // namespace kraftsim::search
