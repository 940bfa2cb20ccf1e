// Nothing here knows what a key means.
#include "sim/ops/config/properties.hpp"

#include <algorithm>
#include <sstream>
#include <utility>

#include <fmt/format.h>

#include "sim/ops/log_file.hpp"
#include "sim/support/text.hpp"
#include "sim/support/text_file.hpp"

namespace kraftsim::tools {
namespace {

constexpr const char* kBlank = " \t\r\f";

std::string trimmed(std::string_view text) {
  const std::size_t begin = text.find_first_not_of(kBlank);
  if (begin == std::string_view::npos) return {};
  return std::string(text.substr(begin, text.find_last_not_of(kBlank) - begin + 1));
}

/// A backslash at the end of a line continues it on the next one, unless a backslash before it escapes it.
bool goes_on(std::string_view line) {
  const std::size_t last = line.find_last_not_of('\\');
  return (line.size() - (last == std::string_view::npos ? 0 : last + 1)) % 2 == 1;
}

/// One line for each key, without comments.
std::vector<std::string> entries(std::string text) {
  for (std::size_t i = 0; i < text.size(); ++i) {
    if (text[i] == '\r' && text[i + 1] != '\n') text[i] = '\n';  // a carriage return alone ends a line, too
  }
  std::vector<std::string> lines;
  std::istringstream file(text);
  bool unfinished = false;
  for (std::string line; std::getline(file, line);) {
    if (line.ends_with('\r')) line.pop_back();
    line.erase(0, std::min(line.find_first_not_of(kBlank), line.size()));
    if (!unfinished) {
      if (line.empty() || line[0] == '#' || line[0] == '!') continue;
      lines.emplace_back();
    }
    unfinished = goes_on(line);
    if (unfinished) line.pop_back();
    lines.back() += line;
  }
  return lines;
}

std::size_t end_of_key(std::string_view line) {
  std::size_t i = 0;
  while (i < line.size() && std::string_view("=: \t\f").find(line[i]) == std::string_view::npos) {
    i += line[i] == '\\' ? 2 : 1;
  }
  return std::min(i, line.size());
}

constexpr std::uint32_t kHighSurrogate = 0xD800;
constexpr std::uint32_t kLowSurrogate = 0xDC00;
constexpr std::uint32_t kSurrogates = 0x400;  // of each kind
constexpr std::uint32_t kFirstSupplementary = 0x10000;

void append_code_point(std::string& utf8, std::uint32_t code) {
  constexpr std::uint32_t kLeadBits[] = {0x00, 0xC0, 0xE0, 0xF0};
  unsigned more = code < 0x80 ? 0U : code < 0x800 ? 1U : code < kFirstSupplementary ? 2U : 3U;
  utf8 += static_cast<char>(kLeadBits[more] | code >> (6 * more));
  while (more-- > 0) utf8 += static_cast<char>(0x80U | (code >> (6 * more) & 0x3FU));
}

/// Removes the first character. A byte that does not begin a UTF-8 sequence is taken as ISO 8859-1.
std::uint32_t take_code_point(std::string_view& utf8) {
  const auto lead = static_cast<unsigned char>(utf8.front());
  utf8.remove_prefix(1);
  const unsigned more = lead < 0xC0 ? 0U : lead < 0xE0 ? 1U : lead < 0xF0 ? 2U : 3U;
  if (more == 0 || more > utf8.size()) return lead;
  std::uint32_t code = lead & (0x3FU >> more);
  for (const char c : utf8.substr(0, more)) {
    const auto byte = static_cast<unsigned char>(c);
    if ((byte & 0xC0U) != 0x80) return lead;
    code = code << 6U | (byte & 0x3FU);
  }
  utf8.remove_prefix(more);
  return code;
}

/// Removes a leading Unicode escape, if there is one, and returns its UTF-16 code unit.
std::optional<std::uint32_t> take_unicode_escape(std::string_view& text) {
  constexpr std::size_t kEscapeLength = 6;
  if (!text.starts_with("\\u") || text.size() < kEscapeLength) return std::nullopt;
  std::uint32_t unit = 0;
  const char* const end = text.data() + kEscapeLength;
  if (std::from_chars(text.data() + 2, end, unit, 16).ptr != end) return std::nullopt;
  text.remove_prefix(kEscapeLength);
  return unit;
}

/// "\:" is ":"; "\t" and the like are what they are in C.
std::string unescaped(std::string_view text, FileEncoding encoding) {
  constexpr std::string_view kLetters = "tnrf";
  constexpr std::string_view kMeant = "\t\n\r\f";
  std::string out;
  while (!text.empty()) {
    if (auto code = take_unicode_escape(text)) {
      std::string_view rest = text;
      const std::uint32_t low = take_unicode_escape(rest).value_or(0) - kLowSurrogate;
      if (*code - kHighSurrogate < kSurrogates && low < kSurrogates) {
        code = kFirstSupplementary + (*code - kHighSurrogate) * kSurrogates + low;
        text = rest;
      }
      append_code_point(out, *code);
      continue;
    }
    const bool is_escape = text.front() == '\\' && text.size() > 1;
    const char c = text[is_escape ? 1 : 0];
    text.remove_prefix(is_escape ? 2 : 1);
    if (const std::size_t letter = kLetters.find(c); is_escape && letter != std::string_view::npos) {
      out += kMeant[letter];
    } else if (encoding == FileEncoding::kLatin1) {
      append_code_point(out, static_cast<unsigned char>(c));
    } else {
      out += c;
    }
  }
  return out;
}

/// `special`: the printable characters that need a backslash.
std::string property_escaped(std::string_view text, std::string_view special) {
  std::string out;
  while (!text.empty()) {
    const std::uint32_t code = take_code_point(text);
    if (code >= kFirstSupplementary) {
      const std::uint32_t index = code - kFirstSupplementary;
      out +=
          fmt::format("\\u{:04x}\\u{:04x}", kHighSurrogate + index / kSurrogates, kLowSurrogate + index % kSurrogates);
    } else if (code < ' ' || code > '~') {
      out += fmt::format("\\u{:04x}", code);
    } else {
      const auto c = static_cast<char>(code);
      if (special.find(c) != std::string_view::npos || (c == ' ' && out.empty())) out += '\\';
      out += c;
    }
  }
  return out;
}

}  // namespace

std::vector<std::string> split_list(const std::string& text) {
  std::vector<std::string> parts;
  std::istringstream in(text);
  for (std::string part; std::getline(in, part, ',');) {
    if (part = trimmed(part); !part.empty()) parts.push_back(part);
  }
  return parts;
}

std::string Properties::value(std::string_view key) const {
  const auto found = find(key);
  return found == end() ? std::string() : found->second;
}

bool Properties::has(std::string_view key, std::string_view part) const {
  const std::vector<std::string> parts = list(key);
  return std::ranges::find(parts, part) != parts.end();
}

std::optional<std::int64_t> config_integer(std::string_view text) {
  const std::string digits = trimmed(text);
  return to_number<std::int64_t>(digits.substr(digits.starts_with('+') && !digits.starts_with("+-") ? 1 : 0));
}

std::optional<bool> config_boolean(std::string_view text) {
  const std::string word = support::lower(trimmed(text));
  if (word != "true" && word != "false") return std::nullopt;
  return word == "true";
}

std::string property_line(std::string_view key, std::string_view value) {
  return property_escaped(key, "\\=: #!") + "=" + property_escaped(value, "\\");
}

std::string byte_order_mark_text(std::string_view file, std::string_view key) {
  return fmt::format("{} begins with a UTF-8 byte order mark, which Kafka reads as part of the first key, so {} is not "
                     "set",
                     file, key);
}

Properties read_properties(const std::filesystem::path& path, FileEncoding encoding) {
  const scenario::TextFile read = scenario::read_text_file(path);
  if (!read.error.empty()) throw FileError(fmt::format("{}: {}", path.string(), read.error));
  if (read.text.starts_with("\xFF\xFE") || read.text.starts_with("\xFE\xFF")) {
    throw FileError(path.string() + ": expected ISO 8859-1 or ASCII, found a UTF-16 byte order mark");
  }
  constexpr std::string_view kByteOrderMark = "\xEF\xBB\xBF";
  const bool has_mark = read.text.starts_with(kByteOrderMark);
  const std::string text = read.text.substr(has_mark ? kByteOrderMark.size() : 0);
  // Before a comment or an empty line, the mark only adds a key that Kafka ignores.
  bool hides_key = has_mark && !entries(text.substr(0, text.find_first_of("\r\n"))).empty();
  Properties properties;
  for (const std::string& line : entries(text)) {
    const std::size_t end = end_of_key(line);
    std::string value = trimmed(std::string_view(line).substr(end));
    if (value.starts_with('=') || value.starts_with(':')) value = trimmed(std::string_view(value).substr(1));
    const std::string key = unescaped(std::string_view(line).substr(0, end), encoding);
    properties[key] = unescaped(value, encoding);
    if (key == properties.hidden_key) properties.hidden_key.clear();
    if (std::exchange(hides_key, false)) properties.hidden_key = key;
  }
  return properties;
}

}  // namespace kraftsim::tools
