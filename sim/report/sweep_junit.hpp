// A sweep as JUnit XML. Unless the sweep exits with 0, the file has at least one failure or error.
// A CI server that reads only the file therefore agrees with the exit code.
#pragma once

#include <string>
#include <vector>

#include "sim/experiment/summary.hpp"

namespace kraftsim::report {

/// A test case for the runs of each side, and one for each expectation over the sweep. `incomplete` says why runs are
/// missing, or is empty.
[[nodiscard]] std::string sweep_junit(const std::vector<Summary>& sides, const std::string& incomplete);

}  // namespace kraftsim::report
