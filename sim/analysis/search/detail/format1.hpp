// Format 1 of saved results, which commit b66ebc8 wrote: members by position and enumerators by number. The tables that
// describe it are frozen and must not follow the structs.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "sim/support/document.hpp"

namespace kraftsim::search {

[[nodiscard]] std::vector<std::string> split_names(std::string_view names, char separator = ' ');
/// The same run in format 2. Throws std::exception if it does not have the layout of format 1.
[[nodiscard]] scenario::Document from_format1(const scenario::Document& positional);
/// The metrics and table columns that format 1 stores; see recorded_names().
[[nodiscard]] std::vector<std::string> recorded_in_format1();

}  // namespace kraftsim::search
