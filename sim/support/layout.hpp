// Layout: how numbers and paragraphs look in reports. ASCII and 100 columns, so that a page reads the same in a
// terminal, a log file and an e-mail. It must not know what it lays out.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace kraftsim::report {

inline constexpr std::size_t kPageWidth = 100;

/// support::about of a metric's value.
[[nodiscard]] std::string duration_text(std::int64_t ns);
/// The same, or "-" for what did not happen.
[[nodiscard]] std::string duration_text(const std::optional<std::int64_t>& ns);
/// "1,234,567".
[[nodiscard]] std::string count_text(std::uint64_t count);
/// "1 run", "2 runs".
[[nodiscard]] std::string count_text(std::uint64_t count, std::string_view one, std::string_view many);
/// A mean of counts, as exactly as it means something: "115.2", "0.045", "0.0".
[[nodiscard]] std::string mean_text(double mean);
/// The one form of a percentage: "38 %", "2.5 %", "0.02 %", "99.95 %".
[[nodiscard]] std::string percent_text(double fraction);
/// The same of a whole; "-" of nothing.
[[nodiscard]] std::string share_text(std::uint64_t part, std::uint64_t whole);

/// Breaks at spaces; no line is longer than the page unless a single word is. Every line is indented and ends in \n.
[[nodiscard]] std::string paragraph(std::string_view text, std::size_t indent = 0);

}  // namespace kraftsim::report
