// A sweep as JUnit XML. Unless the sweep exits with 0, the file has at least one failure or error.
// A CI server that reads only the file therefore agrees with the exit code.
#pragma once

#include <string>
#include <vector>

#include "sim/analysis/experiment/comparison.hpp"

namespace kraftsim::report {

/// A test for the runs of each side, and one for each expectation over the sweep and each limit of a `comparison`.
/// There is a failure or an error exactly if the conclusion is not a pass.
[[nodiscard]] std::string sweep_junit(const std::vector<Summary>& sides, const scenario::PassRule& rule,
                                      const Comparison* comparison = nullptr);

}  // namespace kraftsim::report
