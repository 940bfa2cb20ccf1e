// The syntax tree of a shell script. Words keep their quotes and substitutions until they are expanded.
// Parsing evaluates nothing; see shell.hpp.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "sim/ops/config/detail/containers/text.hpp"

namespace kraftsim::tools::containers {

struct Redirection {
  enum class Kind : std::uint8_t { kRead, kWrite, kAppend, kDiscard, kHereString, kHereDocument, kLiteralDocument };
  Kind kind = Kind::kRead;
  std::shared_ptr<std::string> word{};  // shared, because the body of a here-document follows its command
};

struct Command {
  enum class Kind : std::uint8_t {
    kSimple,      // words
    kSequence,    // parts
    kAndOr,       // parts, joined by && or ||
    kPipeline,    // parts
    kNot,         // one part
    kSubshell,    // one part; also a command that runs in the background
    kIf,          // parts: condition, body, condition, body, ..., optional else
    kWhile,       // parts: condition, body
    kFor,         // words: variable, values; parts: body
    kCase,        // words: subject; parts: sequences whose words are their patterns
    kFunction,    // words: name; parts: body
    kTest,        // words between [[ and ]]
    kArithmetic,  // words: the expression between (( and ))
  };
  Kind kind = Kind::kSequence;
  Words words{};
  std::vector<Command> parts{};
  std::vector<Redirection> redirections{};
  bool follows_or = false;  // in kAndOr
};

/// Throws StartupError.
[[nodiscard]] Command parse_script(std::string_view text, WorkLimit& work);

/// The position after the character, escape, quotation or substitution at `at`. Throws StartupError if it is unclosed.
[[nodiscard]] std::size_t end_of_word_part(std::string_view text, std::size_t at, int depth = 0);

}  // namespace kraftsim::tools::containers
