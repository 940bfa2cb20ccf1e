// Defines the characters that user text must not send to a terminal or a page.
// They could move the cursor, change colours, or reorder the text around them.
#pragma once

#include <string>
#include <string_view>

namespace kraftsim::support {

/// Replaces the C0 and C1 controls, DEL, and Unicode's line separators and bidirectional controls, except for the ASCII
/// characters in `kept`. Bytes that are not UTF-8 remain.
[[nodiscard]] std::string replace_controls(std::string_view text, char replacement, std::string_view kept = {});

}  // namespace kraftsim::support
