// Converts YAML scalars and command strings as the Go libraries of Compose do (go-yaml v3 and go-shellwords).
#include "sim/ops/config/detail/compose/scalars.hpp"

#include <charconv>
#include <cmath>
#include <cstdint>
#include <cstdlib>
#include <optional>

#include <fmt/format.h>

#include "sim/ops/log_file.hpp"

namespace kraftsim::tools::compose {
namespace {

std::optional<std::string> integer_text(std::string_view text) {
  const bool is_negative = text.starts_with('-');
  if (is_negative || text.starts_with('+')) text.remove_prefix(1);
  int base = 10;
  if (text.size() > 1 && text[0] == '0') {
    const char letter = static_cast<char>(text[1] | ('a' - 'A'));
    base = letter == 'x' ? 16 : letter == 'b' ? 2 : 8;
    text.remove_prefix(base != 8 || letter == 'o' ? 2 : 1);
  }
  std::uint64_t number = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number, base);
  if (error != std::errc() || end != text.data() + text.size()) return std::nullopt;
  return fmt::format("{}{}", is_negative && number != 0 ? "-" : "", number);
}

std::optional<std::string> float_text(const std::string& text) {
  if (text.find_first_not_of("0123456789+-.eE") != std::string::npos) return std::nullopt;
  char* end = nullptr;
  const double number = std::strtod(text.c_str(), &end);
  if (end != text.c_str() + text.size() || !std::isfinite(number)) return std::nullopt;
  // Go prints the shortest digits that identify the number, with an exponent from 1e+06 on.
  constexpr double kFirstWithExponent = 1e6;
  if (std::abs(number) < kFirstWithExponent) return fmt::format("{}", number);
  for (int digits = 0;; ++digits) {
    std::string printed = fmt::format("{:.{}e}", number, digits);
    if (std::strtod(printed.c_str(), nullptr) == number) return printed;
  }
}

}  // namespace

std::string scalar_text(const Yaml& scalar) {
  const std::string& text = scalar.text;
  if (!scalar.is_plain || !scalar.tag.empty() || text.empty() || text[0] == '_') return text;
  if (text == "True" || text == "TRUE") return "true";
  if (text == "False" || text == "FALSE") return "false";
  std::string digits = text;
  std::erase(digits, '_');
  if (std::optional<std::string> integer = integer_text(digits)) return *integer;
  return float_text(digits).value_or(text);
}

std::vector<std::string> split_command(std::string_view text, const Origin& origin) {
  constexpr auto kAbsent = std::string_view::npos;
  std::vector<std::string> words;
  std::string word;
  bool has_word = false;
  char quote = 0;         // the open ' or "
  char substitution = 0;  // the character that closes the open `...` or $(...), which is kept as one word
  for (std::size_t i = 0; i < text.size(); ++i) {
    const char c = text[i];
    const bool is_bare = quote == 0 && substitution == 0;
    if (is_bare && std::string_view(";&|<>").find(c) != kAbsent) {
      if (c == '>' && !word.empty() && word[0] >= '0' && word[0] <= '9') has_word = false;  // a file descriptor
      break;
    }
    if (is_bare && std::string_view(" \t\r\n").find(c) != kAbsent) {
      if (has_word) words.push_back(word);
      word.clear();
      has_word = false;
      continue;
    }
    has_word = true;
    if (c == '\\' && quote != '\'') {
      if (++i == text.size()) throw FileError(origin.text() + ": expected a character after \\ in the command");
      word += text[i] == 't' ? '\t' : text[i] == 'n' ? '\n' : text[i];
    } else if ((c == '"' || c == '\'') && substitution != ')' && (quote == 0 || quote == c)) {
      quote = quote == 0 ? c : '\0';
    } else {
      if (quote == 0 && c == substitution) substitution = 0;
      if (is_bare && c == '`') substitution = '`';
      if (is_bare && c == '(' && word.ends_with('$')) substitution = ')';
      word += c;
    }
  }
  if (quote != 0 || substitution != 0) {
    throw FileError(fmt::format("{}: expected a closing {}, found the end of the command", origin.text(),
                                quote != 0 ? quote : substitution));
  }
  if (has_word) words.push_back(word);
  return words;
}

}  // namespace kraftsim::tools::compose
