// Writes errors, warnings and findings to stderr.
// They quote user input, so their control characters are replaced here.
#pragma once

#include <fmt/format.h>

#include <cstdio>
#include <utility>

#include "sim/report/markup.hpp"

namespace kraftsim::cli {

template <class... Values> void print_diagnostic(fmt::format_string<Values...> format, Values&&... values) {
  std::fputs(report::printable_text(fmt::format(format, std::forward<Values>(values)...)).c_str(), stderr);
}

}  // namespace kraftsim::cli
