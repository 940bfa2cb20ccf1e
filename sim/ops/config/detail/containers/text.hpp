// String helpers, and the placeholders that stand for values which only a running container knows.
// A placeholder has the form ${NAME}, and any text that contains one is unknown.
#pragma once

#include <algorithm>
#include <cstdint>
#include <initializer_list>
#include <stdexcept>
#include <string>
#include <string_view>
#include <vector>

namespace kraftsim::tools::containers {

using Words = std::vector<std::string>;

/// The configuration of a container cannot be determined. The message names the cause, but not the container.
class StartupError : public std::runtime_error {
 public:
  using std::runtime_error::runtime_error;
};

/// Bounds the time and memory spent on a container's scripts. One unit is about one byte copied.
class WorkLimit {
 public:
  explicit WorkLimit(std::int64_t units) : remaining_(units) {}
  void spend(std::size_t units) {
    remaining_ -= static_cast<std::int64_t>(units);
    if (remaining_ < 0) throw StartupError("its startup script takes too many steps to evaluate");
  }
  [[nodiscard]] std::int64_t remaining() const { return remaining_; }

 private:
  std::int64_t remaining_;
};

inline constexpr std::string_view kBlanks = " \t\n";

[[nodiscard]] inline bool contains(std::string_view text, std::string_view part) { return text.contains(part); }
[[nodiscard]] inline bool contains_any(std::string_view text, std::initializer_list<std::string_view> parts) {
  return std::ranges::any_of(parts, [&](std::string_view part) { return contains(text, part); });
}
[[nodiscard]] inline bool is_one_of(std::string_view text, std::initializer_list<std::string_view> choices) {
  return std::ranges::find(choices, text) != choices.end();
}
[[nodiscard]] inline bool is_digit(char c) { return c >= '0' && c <= '9'; }
[[nodiscard]] inline bool is_name_character(char c) {
  return is_digit(c) || c == '_' || (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z');
}
/// The letters, digits and underscores at the start of `text`.
[[nodiscard]] inline std::string_view leading_name(std::string_view text) {
  return text.substr(0, static_cast<std::size_t>(std::ranges::find_if_not(text, is_name_character) - text.begin()));
}
[[nodiscard]] inline std::string_view base_name(std::string_view path) { return path.substr(path.rfind('/') + 1); }
[[nodiscard]] inline Words words_from(const Words& words, std::size_t first) {
  return {words.begin() + static_cast<std::ptrdiff_t>(std::min(first, words.size())), words.end()};
}

[[nodiscard]] inline std::string placeholder(std::string_view name) { return "${" + std::string(name) + "}"; }
[[nodiscard]] inline bool is_unknown(std::string_view text) { return contains(text, "${"); }
/// The first placeholder in a text that is unknown.
[[nodiscard]] std::string first_placeholder(std::string_view text);

[[nodiscard]] std::string_view strip(std::string_view text);
[[nodiscard]] std::string replace_all(std::string_view text, std::string_view from, std::string_view to);
/// Keeps empty parts.
[[nodiscard]] Words split_at(std::string_view text, std::string_view separator);
/// Drops empty parts.
[[nodiscard]] Words split_words(std::string_view text, std::string_view separators = kBlanks);
[[nodiscard]] Words split_lines(std::string_view text);
[[nodiscard]] std::string join_words(const Words& words, std::string_view separator = " ");
/// Interprets \n, \t, \\ and octal escapes.
[[nodiscard]] std::string unescape(std::string_view text);

}  // namespace kraftsim::tools::containers
