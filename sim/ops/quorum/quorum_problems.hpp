// What keeps a quorum from working, or soon will, as far as its nodes' files tell.
//
// Adding a problem: a function in quorum_problems.cpp, a place in its list, and a case in tests/sim/ops. The words of
// those that a scenario can have, too, are in sim/cluster/quorum_mistakes.
#pragma once

#include <vector>

#include "sim/cluster/quorum_mistakes.hpp"
#include "sim/ops/quorum/quorum.hpp"

namespace kraftsim::tools {

using cluster::Problem;
/// A line for each.
[[nodiscard]] std::string text(const Problem& problem);

[[nodiscard]] std::vector<Problem> find_problems(const Quorum& quorum);

}  // namespace kraftsim::tools
