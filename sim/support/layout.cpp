// Rounding and padding, and nothing else.
// Durations are rounded in integers, so that a report is the same text wherever it is printed.
#include "sim/support/layout.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <utility>

#include "core/base/check.hpp"
#include "sim/support/text.hpp"

namespace kraftsim::report {

std::string Paint::wrap(std::string_view code, std::string_view text) const {
  return colour_ ? fmt::format("\x1b[{}m{}\x1b[0m", code, text) : std::string(text);
}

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

std::string heading(std::string_view title, const Paint& paint) {
  return paint.bold(title) + '\n' + std::string(title.size(), '-') + '\n';
}

void Table::row(std::vector<std::string> cells) {
  ENSURE_LE(cells.size(), columns_.size());
  cells.resize(columns_.size());
  rows_.push_back(std::move(cells));
}

std::string Table::text(std::size_t indent) const {
  std::vector<std::size_t> widths(columns_.size());
  for (const auto& cells : rows_) {
    for (std::size_t i = 0; i < cells.size(); ++i) widths[i] = std::max(widths[i], cells[i].size());
  }
  std::string lines;
  for (const auto& cells : rows_) {
    std::string current(indent, ' ');
    for (std::size_t i = 0; i < cells.size(); ++i) {
      if (i > 0) current += "  ";
      current += columns_[i] == Align::kLeft ? fmt::format("{:<{}}", cells[i], widths[i])
                                             : fmt::format("{:>{}}", cells[i], widths[i]);
    }
    current.erase(current.find_last_not_of(' ') + 1);
    lines += current + '\n';
  }
  return lines;
}

}  // namespace kraftsim::report
