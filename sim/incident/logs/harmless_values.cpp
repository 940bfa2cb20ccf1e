// A token is the text between spaces, quotes and brackets. Punctuation divides it into parts, as in "kafka-0:9092".
#include "sim/incident/logs/harmless_values.hpp"

#include <algorithm>

#include "sim/ops/text_lines.hpp"

namespace kraftsim::incident {
namespace harmless_values {
namespace {

using namespace tools::lines;

constexpr std::string_view kDelimiters = " \t\"'`=,;()[]{}<>";
constexpr std::string_view kDigits = "0123456789";

bool is_capital(char c) { return c >= 'A' && c <= 'Z'; }
bool is_alphanumeric(char c) { return is_letter(c) || is_digit(c); }

/// Also with a unit, or in hexadecimal as ZooKeeper's ids are.
bool is_number(std::string_view part) {
  constexpr std::size_t kLongestUnit = 3;
  if (consume(part, "0x")) return part.find_first_not_of("0123456789abcdef") == kNowhere;
  const std::size_t digits = std::min(part.size(), part.find_first_not_of(kDigits));
  return digits > 0 && part.size() - digits <= kLongestUnit && std::ranges::all_of(part.substr(digits), is_letter);
}

/// Random text changes between capitals, small letters and digits far more often than words in camel case do.
bool is_word(std::string_view part) {
  constexpr std::size_t kShortestMeanRun = 4;
  constexpr std::size_t kLongestWithDigits = 20;
  if (part.size() > kLongestWithDigits && std::ranges::any_of(part, is_digit)) return false;
  std::size_t changes = 0;
  for (std::size_t i = 1; i < part.size(); ++i) {
    const bool begins_word = is_capital(part[i]) && !is_capital(part[i - 1]);
    changes += begins_word || is_digit(part[i]) != is_digit(part[i - 1]) ? 1 : 0;
  }
  return changes <= 1 || changes * kShortestMeanRun <= part.size();
}

template <class Predicate> bool all_parts(std::string_view token, Predicate is_accepted) {
  while (!token.empty()) {
    const auto length = static_cast<std::size_t>(std::ranges::find_if_not(token, is_alphanumeric) - token.begin());
    if (length > 0 && !is_accepted(token.substr(0, length))) return false;
    token.remove_prefix(std::min(token.size(), length + 1));
  }
  return true;
}

bool is_prose(std::string_view token) {
  return all_parts(token, [](std::string_view part) { return is_number(part) || is_word(part); });
}

bool is_harmless_value(std::string_view token) {
  token = token.substr(0, token.find_last_not_of(".:") + 1);
  if (all_parts(token, is_number) || token == "true" || token == "false" || token == "null") return true;
  const bool is_constant = std::ranges::all_of(token, [](char c) { return is_capital(c) || c == '_'; });
  const std::size_t last = token.find_last_not_of(kDigits);
  const bool is_port_or_partition = last + 1 < token.size() && (token[last] == ':' || token[last] == '-');
  const bool is_dotted_name = contains(token, ".") && std::ranges::all_of(token, [](char c) {
                                return is_alphanumeric(c) || c == '.' || c == '$';
                              });
  return is_prose(token) && (is_constant || is_port_or_partition || is_dotted_name || token.starts_with('/'));
}

}  // namespace
}  // namespace harmless_values

std::string with_harmless_values(std::string_view text) {
  using namespace harmless_values;
  std::string result;
  char open_quote = 0;
  for (std::size_t at = 0; at < text.size();) {
    const char before = at == 0 ? ' ' : text[at - 1];
    const std::size_t end = std::min(text.size(), text.find_first_of(kDelimiters, at));
    if (end == at) {
      const char c = text[at++];
      const bool is_apostrophe = c == '\'' && is_alphanumeric(before) && open_quote == 0;
      if ((c == '"' || c == '\'') && !is_apostrophe && (open_quote == 0 || open_quote == c))
        open_quote = open_quote == 0 ? c : '\0';
      result += c;
      continue;
    }
    std::string_view token = text.substr(at, end - at);
    const bool is_enclosed = before == '(' && text.substr(end).starts_with(')') && token != "s";
    const bool is_value = open_quote != 0 || before == '=' || is_enclosed;
    // The parts of TOPIC_ID:orders-0 are judged separately.
    if (!is_value) token = token.substr(0, std::max<std::size_t>(1, token.find(':')));
    result += (is_value ? is_harmless_value(token) : is_prose(token)) ? token : "<hidden>";
    at += token.size();
  }
  return result;
}

}  // namespace kraftsim::incident
