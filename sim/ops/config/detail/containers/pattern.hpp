// Regular expressions and shell patterns, matched by the C library as in Bash, sed and grep.
// The patterns come from untrusted scripts, so their size is limited and every match is charged to a work limit.
#pragma once

#include <regex.h>

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "sim/ops/config/detail/containers/text.hpp"

namespace kraftsim::tools::containers {

/// A compiled POSIX regular expression, which matches bytes in any locale.
class Pattern {
 public:
  enum class Syntax : std::uint8_t { kBasic, kExtended };
  /// The match and its groups, as views of the searched text.
  using Groups = std::vector<std::string_view>;

  /// Nothing if the pattern is invalid or too large, or if it has an escape whose meaning depends on the program.
  [[nodiscard]] static std::optional<Pattern> compile(std::string_view source, Syntax syntax, WorkLimit& work);
  /// The first match at or after `from`.
  [[nodiscard]] std::optional<Groups> search(std::string_view text, WorkLimit& work, std::size_t from = 0) const;

 private:
  Pattern(std::shared_ptr<const regex_t> compiled, std::size_t size) : compiled_(std::move(compiled)), size_(size) {}

  std::shared_ptr<const regex_t> compiled_;
  std::size_t size_;  // with its repetitions written out
};

/// Whether the whole text matches.
[[nodiscard]] bool matches_glob(std::string_view text, std::string_view glob, WorkLimit& work);
/// A pattern that matches `text` literally, as a glob or an extended regular expression.
[[nodiscard]] std::string quote_pattern(std::string_view text);

}  // namespace kraftsim::tools::containers
