// Finds template syntax by its delimiters.
#include "sim/ops/config/detail/templates.hpp"

#include <algorithm>
#include <utility>

namespace kraftsim::tools {
namespace {

std::size_t template_syntax_offset(std::string_view text) {
  constexpr std::pair<std::string_view, std::string_view> kDelimiters[] = {{"{{", "}}"}, {"{%", "%}"}, {"<%", "%>"}};
  std::size_t first = std::string_view::npos;
  for (const auto& [open, close] : kDelimiters) {
    const std::size_t offset = text.find(open);
    if (offset < first && text.find(close, offset) != std::string_view::npos) first = offset;
  }
  return first;
}

}  // namespace

bool has_template_syntax(std::string_view text) { return template_syntax_offset(text) != std::string_view::npos; }

std::optional<Origin> find_template_syntax(const InputText& file) {
  std::string_view rest = file.text;
  for (int number = file.first_line; !rest.empty(); ++number) {
    const std::string_view line = trim_input(take_input_line(rest));
    const std::size_t offset = template_syntax_offset(line);
    if (offset == std::string_view::npos) continue;
    const std::string_view before = line.substr(0, offset);
    const bool is_quoted = std::ranges::count(before, '"') % 2 == 1 || std::ranges::count(before, '\'') % 2 == 1;
    const bool is_comment = before.starts_with('#') || before.contains(" #");
    if (!is_quoted && !is_comment) return Origin::file(file.name, number);
  }
  return std::nullopt;
}

std::string template_error(const Origin& origin) {
  return origin.text() +
         ": expected a configuration, found an unrendered template; supply the rendered file, such as the output of "
         "'helm template' or the file on the node";
}

}  // namespace kraftsim::tools
