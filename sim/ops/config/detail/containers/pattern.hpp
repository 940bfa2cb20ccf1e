// Regular expressions and shell patterns, matched within a work limit.
// The patterns come from untrusted scripts, so matching is iterative and every step is counted.
#pragma once

#include <bitset>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/ops/config/detail/containers/text.hpp"

namespace kraftsim::tools::containers {

/// A backtracking matcher. It prefers the first alternative where POSIX prefers the longest.
class Pattern {
 public:
  enum class Syntax : std::uint8_t { kBasic, kExtended, kGlob };  // a glob matches the whole text
  /// The match and its groups, as views of the searched text.
  using Groups = std::vector<std::string_view>;

  /// Nothing if the pattern is invalid or uses an unsupported construct.
  [[nodiscard]] static std::optional<Pattern> compile(std::string_view source, Syntax syntax, WorkLimit& work);
  /// The first match at or after `from`.
  [[nodiscard]] std::optional<Groups> search(std::string_view text, WorkLimit& work, std::size_t from = 0) const;

 private:
  class Compiler;
  struct Instruction {
    enum class Kind : std::uint8_t { kCharacter, kFork, kJump, kSave, kStart, kEnd };
    Kind kind = Kind::kCharacter;
    int argument = 0;  // the distance of a jump or of a fork's second choice, or the slot to save into
    std::bitset<256> accepted{};
  };
  using Program = std::vector<Instruction>;

  Program program_;
  int groups_ = 1;
};

[[nodiscard]] bool matches_glob(std::string_view text, std::string_view glob, WorkLimit& work);
/// A pattern that matches `text` literally, as a glob or an extended regular expression.
[[nodiscard]] std::string quote_pattern(std::string_view text);

}  // namespace kraftsim::tools::containers
