// Quotes the output of a child process in an error message.
// The output may be long or binary, so the excerpt is bounded and printable.
#pragma once

#include <string>
#include <string_view>

namespace kraftsim::external {

/// The last lines of `output`, each indented on a line of its own, after a line break. Stack traces are cut to their
/// top frames. Empty if the output is blank.
[[nodiscard]] std::string output_excerpt(std::string_view output);

}  // namespace kraftsim::external
