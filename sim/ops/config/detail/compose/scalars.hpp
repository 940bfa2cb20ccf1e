// How Compose reads single values: typed YAML scalars, and commands that are written as one string.
// Both follow the Go libraries that Compose uses, since the specification leaves the details open.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "sim/ops/config/yaml.hpp"

namespace kraftsim::tools::compose {

/// A scalar as a container receives it. Unquoted booleans and numbers are printed again: True is "true", 3.10 is "3.1".
[[nodiscard]] std::string scalar_text(const Yaml& scalar);

/// Splits a command into words. No shell is involved, so an unquoted operator such as "&&" ends it. Throws FileError.
[[nodiscard]] std::vector<std::string> split_command(std::string_view text, const Origin& origin);

}  // namespace kraftsim::tools::compose
