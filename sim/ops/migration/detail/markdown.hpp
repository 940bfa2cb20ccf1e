// Escapes text so that a CommonMark or GitHub renderer displays it literally.
// Plans quote host names, class names and paths from the input.
#pragma once

#include <string>
#include <string_view>

namespace kraftsim::report {

/// For part of one line.
[[nodiscard]] std::string markdown_text(std::string_view text);
/// A fenced block that `code`, which ends with a line break, cannot close.
[[nodiscard]] std::string markdown_code_block(std::string_view code, std::string_view language);

}  // namespace kraftsim::report
