// Formats the message of a violation out of line.
// Invariants run after every event and almost never fail, so their own code should contain no string handling.
#pragma once

#include <concepts>
#include <string>
#include <string_view>

#include "sim/observe/check/invariant_info.hpp"

namespace kraftsim::check {

template <class Part> [[gnu::cold]] void append_to_failure(std::string& message, const Part& part) {
  if constexpr (std::convertible_to<Part, std::string_view>) {
    message += part;
  } else if constexpr (std::integral<Part>) {
    message += std::to_string(part);
  } else {
    message += line(part);
  }
}

/// Concatenates strings, integers and values that `line` can print.
template <class... Parts> [[nodiscard, gnu::cold, gnu::noinline]] Broken failure(const Parts&... parts) {
  std::string message;
  (append_to_failure(message, parts), ...);
  return message;
}

}  // namespace kraftsim::check
