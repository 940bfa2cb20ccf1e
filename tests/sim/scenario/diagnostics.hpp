// Matches a diagnostic by its typed fields and by the facts that its message must name.
#pragma once

#include <doctest/doctest.h>

#include <algorithm>
#include <cstdint>
#include <initializer_list>
#include <string>
#include <string_view>
#include <vector>

#include "sim/scenario/reader.hpp"

namespace kraftsim::scenario {

struct ExpectedPlace {
  std::int64_t line;
  std::int64_t column;  // 0: not checked
  std::string_view pointer;
};

/// Whether `found` is exactly one diagnostic, at `place`, whose message contains all of `facts`.
inline bool reports(const std::vector<Diagnostic>& found, const ExpectedPlace& place,
                    std::initializer_list<std::string_view> facts, std::string_view suggestion = {}) {
  const auto matches = [&](const Diagnostic& one) {
    const auto is_named = [&](std::string_view fact) { return one.message.contains(fact); };
    return one.line == place.line && (place.column == 0 || one.column == place.column) &&
           one.pointer == place.pointer && one.suggestion == suggestion && std::ranges::all_of(facts, is_named);
  };
  if (found.size() == 1 && matches(found.front())) return true;
  for (const Diagnostic& one : found) MESSAGE(line(one));
  return false;
}

}  // namespace kraftsim::scenario
