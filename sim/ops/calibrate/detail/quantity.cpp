// Numbers and durations as measurement tools and spreadsheets write them, in any locale.
#include "sim/ops/calibrate/detail/quantity.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <cmath>
#include <locale>
#include <sstream>
#include <utility>

#include "sim/ops/text_lines.hpp"

namespace kraftsim::tools::measurements {
namespace {

constexpr std::string_view kNumberCharacters = "0123456789.,";

/// A space, a no-break space or a narrow no-break space.
bool consume_space(std::string_view& text) {
  return lines::consume(text, " ") || lines::consume(text, "\xC2\xA0") || lines::consume(text, "\xE2\x80\xAF") ||
         lines::consume(text, "\xA0");
}

/// Whether `mark` divides the digits into thousands.
bool is_grouped(std::string_view digits, char mark) {
  const std::size_t first = digits.find(mark);
  if (first < 1 || first > 3 || digits.front() == '0' || (digits.size() - first) % 4 != 0) return false;
  for (std::size_t i = 0; i < digits.size(); ++i) {
    if (i >= first && (i - first) % 4 == 0 ? digits[i] != mark : !lines::is_digit(digits[i])) return false;
  }
  return true;
}

/// Removes the marks that certainly group digits. Nothing if the marks are inconsistent.
std::optional<Quantity::Marks> resolve_marks(std::string& digits) {
  using enum Quantity::Marks;
  const std::size_t first = digits.find_first_of(".,");
  const std::size_t last = digits.find_last_of(".,");
  if (first == std::string::npos) return kNone;
  const char mark = digits[first];
  if (first == last) {
    if (is_grouped(digits, mark)) return mark == ',' ? kEitherComma : kEitherPoint;
    return mark == ',' ? kDecimalComma : kDecimalPoint;
  }
  if (!is_grouped(std::string_view(digits).substr(0, digits[last] == mark ? digits.size() : last), mark)) return {};
  std::erase(digits, mark);
  return mark == ',' ? kGroupingComma : kGroupingPoint;
}

}  // namespace

std::optional<double> nanoseconds_per(std::string_view unit) {
  // Micro is spelled with the micro sign in UTF-8 or ISO 8859-1, or with the Greek letter.
  constexpr std::array<std::pair<std::string_view, double>, 4> kUnits{{
      {"ns nsec nsecs nanos nanosecond nanoseconds", 1},
      {"us usec usecs micros microsecond microseconds \xC2\xB5s \xB5s \xCE\xBCs", 1e3},
      {"ms msec msecs millis millisecond milliseconds", 1e6},
      {"s sec secs second seconds", 1e9},
  }};
  for (auto [names, nanoseconds] : kUnits) {
    while (!names.empty()) {
      if (lines::take_until(names, ' ') == unit) return nanoseconds;
    }
  }
  return {};
}

std::optional<kraft::Duration> to_duration(double number, double nanoseconds_per_unit) {
  constexpr double kLongestNanoseconds = 1e15;
  const double nanoseconds = number * nanoseconds_per_unit;
  if (std::isnan(nanoseconds) || nanoseconds < 0 || nanoseconds > kLongestNanoseconds) return {};
  return kraft::Duration(std::llround(nanoseconds));
}

std::optional<double> parse_decimal(std::string_view text) {
  if (text.empty() || kNumberCharacters.find(text.front()) == lines::kNowhere) return {};
  std::string plain(text);
  std::ranges::replace(plain, ',', '.');
  // Apple's C++ library has no floating-point from_chars before macOS 26. Its streams also accept hexadecimal numbers.
  if (plain.find_first_not_of("0123456789.eE+-") != lines::kNowhere) return {};
  std::istringstream stream(plain);
  stream.imbue(std::locale::classic());
  double number = 0;
  if (!(stream >> number) || !stream.eof()) return {};
  return number;
}

std::string_view leading_number(std::string_view text) {
  return text.substr(0, text.find_first_not_of(kNumberCharacters));
}

std::string_view trailing_number(std::string_view text) {
  return text.substr(text.find_last_not_of(kNumberCharacters) + 1);
}

std::string ascii_lower(std::string_view text) {
  std::string result(text);
  for (char& c : result) {
    if (c >= 'A' && c <= 'Z') c = static_cast<char>(c - 'A' + 'a');
  }
  return result;
}

std::optional<Quantity> parse_quantity(std::string_view cell) {
  while (consume_space(cell)) continue;
  lines::consume(cell, "+");
  std::string digits(leading_number(cell));
  if (digits.empty()) return {};
  cell.remove_prefix(digits.size());
  // Thousands that are separated by spaces or apostrophes.
  for (bool is_whole = digits.size() <= 3 && digits.find_first_of(".,") == std::string::npos; is_whole;) {
    std::string_view rest = cell;
    if (!consume_space(rest) && !lines::consume(rest, "'")) break;
    const std::string_view group = leading_number(rest);
    if (std::min(group.size(), group.find_first_of(".,")) != 3) break;
    digits += group;
    cell = rest.substr(group.size());
    is_whole = group.size() == 3;
  }
  auto marks = resolve_marks(digits);
  if (!marks) return {};
  if (cell.starts_with('e') || cell.starts_with('E')) {
    const std::string_view exponent = cell.substr(0, cell.find_first_not_of("+-0123456789", 1));
    digits += exponent;
    cell.remove_prefix(exponent.size());
    marks = Quantity::Marks::kNone;
  }
  const auto number = parse_decimal(digits);
  if (!number) return {};
  while (consume_space(cell)) continue;
  const auto unit = cell.empty() ? std::nullopt : nanoseconds_per(ascii_lower(cell));
  if (!cell.empty() && !unit) return {};
  return Quantity{*number, *marks, unit};
}

}  // namespace kraftsim::tools::measurements
