// Helpers for words and numbers in messages. They are inline, so that the modules below sim/scenario can use them
// without linking the rest of sim/support.
#pragma once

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

/// Converts ASCII letters only, in every locale.
[[nodiscard]] inline std::string lower(std::string_view text) {
  std::string result(text);
  for (char& c : result) {
    if (c >= 'A' && c <= 'Z') c = static_cast<char>(c - 'A' + 'a');
  }
  return result;
}

}  // namespace kraftsim::support
