// Only characters that can begin markup are escaped, so that the source remains readable.
#include "sim/ops/migration/detail/markdown.hpp"

#include <algorithm>

#include <fmt/format.h>

namespace kraftsim::report {

std::string markdown_text(std::string_view text) {
  const auto is_alphanumeric = [&](std::size_t i) {
    const char c = i < text.size() ? text[i] : ' ';
    return (c >= '0' && c <= '9') || (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z');
  };
  std::string escaped;
  for (std::size_t i = 0; i < text.size(); ++i) {
    const bool is_emphasis = text[i] == '_' && (i == 0 || !is_alphanumeric(i - 1) || !is_alphanumeric(i + 1));
    const bool is_link = text[i] == '(' && i > 0 && text[i - 1] == ']';
    if (is_emphasis || is_link || std::string_view("\\`*<&~$").contains(text[i])) escaped += '\\';
    escaped += text[i];
  }
  return escaped;
}

std::string markdown_code_block(std::string_view code, std::string_view language) {
  std::size_t longest = 2;
  std::size_t run = 0;
  for (const char c : code) {
    run = c == '`' ? run + 1 : 0;
    longest = std::max(longest, run);
  }
  return fmt::format("{0}{1}\n{2}{0}\n", std::string(longest + 1, '`'), language, code);
}

}  // namespace kraftsim::report
