// Helpers for words and numbers in messages. They are inline, so that the modules below sim/scenario can use them
// without linking the rest of sim/support.
#pragma once

#include <cstdint>
#include <string>

namespace kraftsim::support {

/// "1,234,567".
[[nodiscard]] inline std::string grouped(std::int64_t count) {
  std::string digits = std::to_string(count);
  const std::size_t sign = count < 0 ? 1 : 0;
  for (std::size_t i = digits.size(); i > 3 + sign; i -= 3) digits.insert(i - 3, ",");
  return digits;
}

}  // namespace kraftsim::support
