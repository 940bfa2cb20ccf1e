// A short run as a sequence diagram in Mermaid's notation, which Markdown shows on GitHub and GitLab: who said what to
// whom, around each fault and change of role.
#pragma once

#include <cstddef>
#include <string>

#include "sim/run/run.hpp"

namespace kraftsim::report {

/// More arrows than this nobody follows.
inline constexpr std::size_t kMostArrows = 400;

struct Diagram {
  std::string text;        // ends in a newline; empty if there are too many arrows
  std::size_t arrows = 0;  // so many there are, or would be
};
/// Of a traced run, from the scenario's time 0. Between two faults or changes of role a message that says the same as
/// one before, with other numbers, is counted there and not drawn again.
[[nodiscard]] Diagram mermaid(const scenario::RunResult& run);

}  // namespace kraftsim::report
