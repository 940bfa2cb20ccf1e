// Build: which program made a result. Whoever writes results is told, so that tests can name another: what they compare
// must not change with each commit.
#pragma once

#include <string>

namespace kraftsim::report {

struct Build {
  std::string version;
  std::string commit;
  std::string compiler;
};

/// The program that runs.
[[nodiscard]] Build this_build();
/// Equal for builds whose runs give equal results (cmake/SimulatorId.cmake).
[[nodiscard]] std::string simulator_id();
/// The pip URL of the commit that it was built from, without credentials; empty if none is known (cmake/Source.cmake).
[[nodiscard]] std::string pinned_source();

}  // namespace kraftsim::report
