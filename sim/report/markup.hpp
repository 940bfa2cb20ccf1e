// Makes arbitrary bytes safe to print: on a terminal, and as text or an attribute value in XML and HTML.
// Names of topics, racks and files come from the user and may contain anything.
#pragma once

#include <string>
#include <string_view>

namespace kraftsim::report {

/// Valid UTF-8 in which '?' replaces every control character except line feed and tab.
[[nodiscard]] std::string printable_text(std::string_view text);
/// The same, with entities for & < > and ".
[[nodiscard]] std::string markup_text(std::string_view text);

}  // namespace kraftsim::report
