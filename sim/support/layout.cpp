// Rounding and wrapping, and nothing else.
// Durations are rounded in integers, so that a report is the same text wherever it is printed.
#include "sim/support/layout.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>

#include "sim/support/text.hpp"

namespace kraftsim::report {

std::string duration_text(std::int64_t ns) { return support::about(std::chrono::nanoseconds(ns)); }

std::string duration_text(const std::optional<std::int64_t>& ns) { return ns ? duration_text(*ns) : "-"; }

std::string mean_text(double mean) {
  const bool small = mean != 0 && std::abs(mean) < 0.95;
  return small ? fmt::format("{:.2g}", mean) : fmt::format("{:.1f}", mean == 0 ? 0.0 : mean);  // no "-0.0"
}

std::string count_text(std::uint64_t count) { return support::grouped(static_cast<std::int64_t>(count)); }

std::string count_text(std::uint64_t count, std::string_view one, std::string_view many) {
  return support::plural(static_cast<std::int64_t>(count), one, many);
}

std::string percent_text(double fraction) {
  const double percent = 100 * fraction;
  const double distance = std::min(std::abs(percent), std::abs(100 - percent));  // from none or all
  if (distance == 0 || distance >= 9.5) return fmt::format("{:.0f} %", percent);
  // Two significant digits of that distance down to 1 %, and one below.
  const int decimals = std::max(1, -static_cast<int>(std::floor(std::log10(distance / 0.95))));
  const std::string digits = fmt::format("{:.{}f}", percent, decimals);
  return (digits.ends_with(".0") ? digits.substr(0, digits.size() - 2) : digits) + " %";
}

std::string share_text(std::uint64_t part, std::uint64_t whole) {
  return whole == 0 ? "-" : percent_text(static_cast<double>(part) / static_cast<double>(whole));
}

std::string paragraph(std::string_view text, std::size_t indent) {
  std::string lines;
  std::string current;
  const auto flush = [&] {
    if (!current.empty()) lines += std::string(indent, ' ') + current + '\n';
    current.clear();
  };
  while (!text.empty()) {
    std::size_t space = std::min(text.find_first_of(" \n"), text.size());
    // A number stays with its unit.
    const bool number = space > 0 && text[space - 1] >= '0' && text[space - 1] <= '9';
    if (number && space + 1 < text.size()) space = std::min(text.find_first_of(" \n", space + 1), text.size());
    const std::string_view word = text.substr(0, space);
    text.remove_prefix(std::min(space + 1, text.size()));
    if (word.empty()) continue;
    if (!current.empty() && indent + current.size() + 1 + word.size() > kPageWidth) flush();
    if (!current.empty()) current += ' ';
    current += word;
  }
  flush();
  return lines;
}

}  // namespace kraftsim::report
