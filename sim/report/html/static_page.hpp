// The frame and the building blocks of HTML reports without scripts.
// They use the stylesheet of the run report.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "sim/support/build.hpp"

namespace kraftsim::report::static_page {

/// `subject`, `command` and `headline` are plain text.
struct Header {
  std::string verb;  // "assess"
  std::string kind;  // "Assessment"
  std::string subject;
  std::string command;
  std::string_view tone;  // "ok", "warn", "bad" or "neutral"
  std::string_view badge;
  std::string headline;
  std::string_view style;  // a style element
};
[[nodiscard]] std::string page(const Header& header, const std::string& body, const Build& build);

[[nodiscard]] std::string badge(std::string_view tone, std::string_view text);
/// The items are plain text. Empty if there are none.
[[nodiscard]] std::string list_html(const std::vector<std::string>& items);
/// Empty if `body` is.
[[nodiscard]] std::string card(std::string_view title, const std::string& body);

}  // namespace kraftsim::report::static_page
