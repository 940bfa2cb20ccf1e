// Helpers for words and numbers in messages. They are inline, so that the modules below sim/scenario can use them
// without linking the rest of sim/support.
#pragma once

#include <chrono>
#include <cstdint>
#include <string>
#include <string_view>

namespace kraftsim::support {

/// "1,234,567".
[[nodiscard]] inline std::string grouped(std::int64_t count) {
  std::string digits = std::to_string(count);
  const std::size_t sign = count < 0 ? 1 : 0;
  for (std::size_t i = digits.size(); i > 3 + sign; i -= 3) digits.insert(i - 3, ",");
  return digits;
}

/// "1 topic", "1,200 topics".
[[nodiscard]] inline std::string plural(std::int64_t count, std::string_view one, std::string_view many) {
  return grouped(count) + " " + std::string(count == 1 ? one : many);
}

/// The one form of a rounded duration: "160 us", "26.2 ms", "250 ms", "3.2 s", "5 min 3 s", "6 h 54 min", "40 days".
[[nodiscard]] inline std::string about(std::chrono::nanoseconds length) {
  using namespace std::chrono_literals;
  if (length < 0ns) return "-" + about(length == length.min() ? length.max() : -length);
  const auto rounded = [&](std::chrono::nanoseconds unit) {
    return length / unit + (length % unit >= (unit + 1ns) / 2);
  };
  const auto tenths = [](std::int64_t count) {
    return std::to_string(count / 10) + (count % 10 == 0 ? "" : "." + std::to_string(count % 10));
  };
  const auto in_sixties = [](std::int64_t count, const char* large, const char* small) {
    return std::to_string(count / 60) + large + (count % 60 == 0 ? "" : " " + std::to_string(count % 60) + small);
  };
  if (length == 0ns) return "0 s";
  if (length < 1us) return std::to_string(length.count()) + " ns";
  if (rounded(1us) < 1'000) return std::to_string(rounded(1us)) + " us";
  if (rounded(100us) < 1'000) return tenths(rounded(100us)) + " ms";
  if (rounded(100ms) < 10) return std::to_string(rounded(1ms)) + " ms";
  if (rounded(100ms) < 1'200) return tenths(rounded(100ms)) + " s";
  if (rounded(1s) < 7'200) return in_sixties(rounded(1s), " min", " s");
  return length < 48h ? in_sixties(rounded(1min), " h", " min") : tenths(rounded(144min)) + " days";
}

/// The same text with a capital letter at its start.
[[nodiscard]] inline std::string capitalised(std::string text) {
  if (!text.empty() && text.front() >= 'a' && text.front() <= 'z')
    text.front() = static_cast<char>(text.front() - 'a' + 'A');
  return text;
}

/// Converts ASCII letters only, in every locale.
[[nodiscard]] inline std::string lower(std::string_view text) {
  std::string result(text);
  for (char& c : result) {
    if (c >= 'A' && c <= 'Z') c = static_cast<char>(c - 'A' + 'a');
  }
  return result;
}

}  // namespace kraftsim::support
