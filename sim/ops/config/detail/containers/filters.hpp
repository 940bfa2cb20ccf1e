// The text filters that startup scripts use: sed, awk, grep, cut, tr, rev, head and tail.
// They transform text only, and have no access to variables or files.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "sim/ops/config/detail/containers/text.hpp"

namespace kraftsim::tools::containers {

/// The short options and operands of a command.
struct Options {
  /// `with_value` lists the options that take a value.
  Options(const Words& arguments, std::string_view with_value);
  [[nodiscard]] bool has(char option) const { return values.contains(option); }
  [[nodiscard]] std::string value(char option) const { return has(option) ? values.at(option).back() : ""; }
  [[nodiscard]] bool has_only(std::string_view supported) const {
    return std::ranges::all_of(values, [&](const auto& each) { return supported.contains(each.first); });
  }

  std::map<char, Words> values;  // long options are listed under '-'
  Words operands;
};

// Each returns nothing if its program or options are not supported.
[[nodiscard]] std::optional<std::string> run_sed(std::string_view script, const Options& options,
                                                 std::string_view input, WorkLimit& work);
/// Any filter other than sed. `program` is the operands that precede the file names.
[[nodiscard]] std::optional<std::string> run_line_filter(std::string_view name, const Words& program,
                                                         const Options& options, std::string_view input,
                                                         WorkLimit& work);

}  // namespace kraftsim::tools::containers
