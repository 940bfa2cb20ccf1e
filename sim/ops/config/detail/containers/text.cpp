// String helpers for container scripts.
#include "sim/ops/config/detail/containers/text.hpp"

namespace kraftsim::tools::containers {

std::string first_placeholder(std::string_view text) {
  text.remove_prefix(std::min(text.find("${"), text.size()));
  return std::string(text.substr(0, text.find_first_of("}\n"))) + "}";
}

std::string_view strip(std::string_view text) {
  text.remove_prefix(std::min(text.find_first_not_of(kBlanks), text.size()));
  return text.substr(0, text.find_last_not_of(kBlanks) + 1);
}

std::string replace_all(std::string_view text, std::string_view from, std::string_view to) {
  return join_words(split_at(text, from), to);
}

Words split_at(std::string_view text, std::string_view separator) {
  Words parts;
  for (;;) {
    const std::size_t end = separator.empty() ? std::string_view::npos : text.find(separator);
    parts.emplace_back(text.substr(0, end));
    if (end == std::string_view::npos) return parts;
    text.remove_prefix(end + separator.size());
  }
}

Words split_words(std::string_view text, std::string_view separators) {
  Words parts;
  while (!text.empty()) {
    const std::size_t end = std::min(text.find_first_of(separators), text.size());
    if (end > 0) parts.emplace_back(text.substr(0, end));
    text.remove_prefix(std::min(end + 1, text.size()));
  }
  return parts;
}

Words split_lines(std::string_view text) {
  Words lines = split_at(text, "\n");
  if (lines.back().empty()) lines.pop_back();
  return lines;
}

std::string join_words(const Words& words, std::string_view separator) {
  std::string text;
  for (const std::string& word : words) {
    if (&word != words.data()) text += separator;
    text += word;
  }
  return text;
}

std::string unescape(std::string_view text) {
  std::string result;
  for (std::size_t i = 0; i < text.size(); ++i) {
    const std::string_view digits = text.substr(i + 1, 3);
    if (text[i] == '\\' && digits.size() == 3 && digits.find_first_not_of("01234567") == std::string_view::npos) {
      result += static_cast<char>(std::stoi(std::string(digits), nullptr, 8));
      i += digits.size();
      continue;
    }
    const std::size_t escape =
        text[i] == '\\' && i + 1 < text.size() ? std::string_view("nt\\").find(text[i + 1]) : std::string_view::npos;
    if (escape != std::string_view::npos) ++i;
    result += escape == std::string_view::npos ? text[i] : "\n\t\\"[escape];
  }
  return result;
}

}  // namespace kraftsim::tools::containers
