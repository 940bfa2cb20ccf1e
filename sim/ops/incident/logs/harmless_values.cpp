// A token is the text between spaces, quotes and brackets, and is printed or hidden as a whole. Its parts are its
// numbers and its words, also in camel case. An unknown token hides everything up to the next space.
#include "sim/ops/incident/logs/harmless_values.hpp"

#include <algorithm>
#include <vector>

#include "sim/ops/incident/logs/detail/known_words.hpp"
#include "sim/ops/text_lines.hpp"
#include "sim/support/text.hpp"

namespace kraftsim::incident {
namespace harmless_values {
namespace {

using namespace tools::lines;
using namespace known_words;

constexpr std::string_view kHidden = "<hidden>";
constexpr std::string_view kDelimiters = " \"'`=,;()[]{}<>";
constexpr std::string_view kDigits = "0123456789";
constexpr std::size_t kMostFreeDigits = 3;  // a longer number can be a PIN
constexpr std::size_t kLongestNumber = 20;  // of 64 bits, with a sign

bool is_capital(char c) { return c >= 'A' && c <= 'Z'; }
bool is_alphanumeric(char c) { return is_letter(c) || is_digit(c); }
bool is_host_character(char c) { return is_alphanumeric(c) || c == '.' || c == '-' || c == '_'; }
bool has_only(std::string_view text, std::string_view allowed) {
  return !text.empty() && text.find_first_not_of(allowed) == kNowhere;
}
bool is_in(std::string_view list, std::string_view word) { return contains(list, " " + support::lower(word) + " "); }

/// A binary search, because the list is long.
bool is_known_word(std::string_view word) {
  const std::string wanted = support::lower(word);
  for (std::string_view list = kWords; list.size() > 1;) {
    const std::size_t from = list.rfind(' ', (list.size() - 1) / 2) + 1;
    const std::string_view middle = list.substr(from, list.find(' ', from) - from);
    if (middle == wanted) return true;
    list = wanted < middle ? list.substr(0, from) : list.substr(from + middle.size());
  }
  return false;
}

/// "SSLEngine.max_age2" has "SSL", "Engine", "max" and "age2".
std::vector<std::string_view> parts_of(std::string_view token) {
  std::vector<std::string_view> parts;
  for (std::size_t from = 0, at = 0; at <= token.size(); ++at) {
    const bool is_inside = at < token.size() && is_alphanumeric(token[at]);
    const bool precedes_small = at + 1 < token.size() && is_letter(token[at + 1]) && !is_capital(token[at + 1]);
    const bool begins_word =
        is_inside && at > from && is_capital(token[at]) && (!is_capital(token[at - 1]) || precedes_small);
    if (is_inside && !begins_word) continue;
    if (at > from) parts.push_back(token.substr(from, at - from));
    from = is_inside ? at : at + 1;
  }
  return parts;
}

bool is_exception(std::string_view token) {
  const auto is_of_class = [](char c) { return is_letter(c) || c == '.' || c == '$'; };
  return (token.ends_with("Exception") || token.ends_with("Error")) && std::ranges::all_of(token, is_of_class);
}

/// "10.0.0.1", "10.0.0.1:9092", or a connection id that joins two of them.
bool is_ip_address(std::string_view token) {
  constexpr std::size_t kLongestPort = 5;
  if (!has_only(token, "0123456789.:-")) return false;
  std::string_view address = token.substr(0, token.find_first_of(":-"));
  if (std::ranges::count(address, '.') != 3) return false;
  while (!address.empty()) {
    if (take_until(address, '.').size() > kMostFreeDigits) return false;
  }
  return std::ranges::all_of(parts_of(token), [](std::string_view part) { return part.size() <= kLongestPort; });
}

/// "kafka-0:9092" or "kafka-0/10.0.0.1:9092". The ports are the usual ones of Kafka and ZooKeeper.
bool is_endpoint(std::string_view token) {
  const std::string_view host = token.substr(0, token.find_first_of("/:"));
  std::string_view rest = token.substr(host.size());
  if (!std::ranges::all_of(host, is_host_character)) return false;
  if (consume(rest, "/")) return is_ip_address(rest);
  return consume(rest, ":") && has_only(rest, kDigits) &&
         (rest.substr(0, rest.size() - 1).ends_with("909") || rest == "2181" || rest == "2888" || rest == "3888");
}

bool introduces_credential(std::string_view token) {
  const auto is_credential = [](std::string_view part) { return is_in(kCredentials, part); };
  return !is_exception(token) && (token == "-u" || std::ranges::any_of(parts_of(token), is_credential));
}

/// Decides on one token, given its neighbours in the message.
struct Token {
  std::string_view text;    // without punctuation at its end
  std::string_view before;  // all of the message up to it
  std::string_view after;
  bool is_quoted;
  const KnownNames& names;

  /// The last word before it, unless a longer punctuation lies between.
  [[nodiscard]] std::string_view label() const {
    const std::string_view rest = before.substr(0, before.find_last_not_of(" =:'\"(") + 1);
    const std::vector<std::string_view> parts = parts_of(rest.substr(rest.find_last_of(kDelimiters) + 1));
    return parts.empty() ? std::string_view() : parts.back();
  }

  /// In such a place, even a known word can be a password.
  [[nodiscard]] bool is_value() const {
    const bool is_enclosed = before.ends_with('(') && after.starts_with(')') && text != "s";
    return is_quoted || is_enclosed || trim(before).ends_with('=') || before.ends_with("Invalid value ");
  }

  [[nodiscard]] bool is_quantity() const {
    std::string_view number = text;
    if (number.size() > kLongestNumber) return false;
    if (consume(number, "0x")) return has_only(number, "0123456789abcdef") && is_in(kHexadecimalIds, label());
    consume(number, "-");
    const std::string_view digits = number.substr(0, number.find_first_not_of("0123456789."));
    if (digits.empty() || digits.starts_with('.')) return false;
    if (digits.size() < number.size()) return is_in(kUnits, number.substr(digits.size()));
    const std::string_view next = trim(after);
    const auto is_short = [](std::string_view part) { return part.size() <= kMostFreeDigits; };
    return std::ranges::all_of(parts_of(digits), is_short) || is_in(kQuantities, label()) ||
           is_in(kUnits, next.substr(0, next.find_first_of(" .,;)")));
  }

  /// Of known words, which can be followed by numbers as in "request-handler-3".
  static bool is_identifier(std::string_view token) {
    const auto is_allowed = [](char c) { return is_host_character(c) || c == '$'; };
    const auto is_known = [&](std::string_view part) {
      const bool is_numbered = part.data() != token.data() && *(part.data() - 1) == '-';
      if (is_in(kVendors, part)) return contains(token, ".");
      return is_known_word(part) ? part.size() > 1 || token.size() == 1
                                 : is_numbered && part.size() <= kMostFreeDigits && has_only(part, kDigits);
    };
    const std::vector<std::string_view> parts = parts_of(token);
    return !parts.empty() && std::ranges::all_of(token, is_allowed) && std::ranges::all_of(parts, is_known);
  }

  /// A stated name, or a partition of a stated topic.
  [[nodiscard]] bool is_name(std::string_view token) const {
    const std::size_t dash = token.rfind('-');
    return names.contains(token) ||
           (dash != kNowhere && has_only(token.substr(dash + 1), kDigits) && names.contains(token.substr(0, dash)));
  }

  /// Kafka's and the JDK's messages have a host or a partition in these places.
  [[nodiscard]] bool fills_place() const {
    if (!std::ranges::all_of(text, is_host_character)) return false;
    const bool is_partition = contains(text, "-") && has_only(text.substr(text.rfind('-') + 1), kDigits);
    return before.ends_with("UnknownHostException: ") || before.ends_with("Unable to resolve address: ") ||
           (is_partition && is_in(" partition ", label()));
  }

  /// The number of leading characters that can be printed. Only a path or a URL is printed in part.
  [[nodiscard]] std::size_t known_length() const {
    const bool is_class = is_exception(text) && (contains(text, ".") || before.empty() || after.starts_with(": "));
    if (is_quantity() || is_class || is_ip_address(text) || is_endpoint(text) || fills_place() || is_name(text) ||
        text == "-" || text == "Input/output")
      return text.size();
    if (text.starts_with('/') || contains(text, "://")) return known_path_length();
    const bool is_constant = std::ranges::all_of(text, [](char c) { return is_capital(c) || c == '_'; });
    const bool may_be_value = is_constant || contains(text, ".") || is_in(" true false null none ", text) ||
                              before.ends_with("KeeperErrorCode = ");
    return is_identifier(text) && (may_be_value || !is_value()) ? text.size() : 0;
  }

  [[nodiscard]] std::size_t known_path_length() const {
    for (std::string_view rest = text; !rest.empty();) {
      const std::size_t length = text.size() - rest.size();
      std::string_view name = take_until(rest, '/');
      if (length == 0 && name.ends_with(':')) name.remove_suffix(1);
      const bool is_segment = name.starts_with("000000") && is_identifier(tools::lines::after(name, "."));
      const bool is_id = has_only(name, kDigits) && name.size() <= kMostFreeDigits;
      if (!name.empty() && !is_identifier(name) && !is_name(name) && !is_segment && !is_id && !is_endpoint(name) &&
          !is_in(kVendors, name))
        return length;
    }
    return text.size();
  }
};

/// Adjacent hidden parts become one, so that the number of their words is not shown.
void hide(std::string& result) {
  const std::string_view shown = trim(result);
  if (shown.ends_with(kHidden)) {
    result.resize(result.rfind('>') + 1);
  } else {
    result += kHidden;
  }
}

bool begins_phrase(std::string_view text) {
  return std::ranges::any_of(kPhrases, [&](std::string_view phrase) { return text.starts_with(phrase); });
}

/// Where the first token that can introduce a credential ends; `kNowhere` if there is none.
std::size_t end_of_credential_label(std::string_view text) {
  for (std::size_t at = 0; at < text.size(); ++at) {
    const std::string_view token = text.substr(at, text.find_first_of(kDelimiters, at) - at);
    if (!begins_phrase(text.substr(at)) && introduces_credential(token)) return at + token.size();
    at += token.size();
  }
  return kNowhere;
}

}  // namespace
}  // namespace harmless_values

void add_names(std::string_view list, KnownNames& names) {
  using namespace harmless_values;
  constexpr std::size_t kMostNames = 200'000;
  constexpr std::size_t kLongestName = 255;
  while (!list.empty() && names.size() < kMostNames) {
    const auto length = static_cast<std::size_t>(std::ranges::find_if_not(list, is_host_character) - list.begin());
    const std::string_view name = list.substr(0, length);
    if (length <= kLongestName && std::ranges::any_of(name, is_letter)) names.emplace(name);
    list.remove_prefix(std::min(list.size(), length + 1));
  }
}

std::string with_harmless_values(std::string_view text, const KnownNames& names) {
  using namespace harmless_values;
  const std::size_t label_end = end_of_credential_label(text);
  const std::size_t end = std::min(label_end, text.size());
  std::string result;
  char open_quote = 0;
  bool is_hiding = false;  // until the next space
  for (std::size_t at = 0; at < end;) {
    const std::string_view whole = text.substr(at, text.find_first_of(kDelimiters, at) - at);
    const std::string_view word = whole.substr(0, whole.find_last_not_of(".:!?") + 1);
    if (word.empty()) {
      const char c = text[at++];
      const bool is_apostrophe = c == '\'' && at > 1 && is_alphanumeric(text[at - 2]) && open_quote == 0;
      if ((c == '"' || c == '\'') && !is_apostrophe && (open_quote == 0 || open_quote == c))
        open_quote = open_quote == 0 ? c : '\0';
      const std::string_view rest = text.substr(at, text.find(' ', at) - at);
      is_hiding &= c != ' ' && rest.find_first_not_of("\"')]}>,;.:") != kNowhere;
      if (!is_hiding) result += c;
      continue;
    }
    const Token token{word, text.substr(0, at), text.substr(at + word.size()), open_quote != 0, names};
    // Kafka quotes an invalid value before its key, and "kafka-secret" is a usual password.
    const bool is_label = at + whole.size() == label_end;
    const bool is_suspect = is_label ? parts_of(word).size() > 1 && !contains(word, ".")
                                     : label_end != kNowhere && token.is_value() && !is_in(kQuantities, token.label());
    const std::size_t length = is_hiding || is_suspect ? 0 : token.known_length();
    result += word.substr(0, length);
    if (length < word.size() && !std::exchange(is_hiding, true)) hide(result);
    at += word.size();
  }
  if (std::ranges::any_of(text.substr(end), [](char c) { return c != '.' && c != ' '; })) hide(result += ' ');
  return result;
}

}  // namespace kraftsim::incident
