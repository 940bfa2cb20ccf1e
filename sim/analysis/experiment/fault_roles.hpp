// The roles of the nodes that each fault hit. One target can mean different things in two variants: under KRaft the
// active controller is usually a dedicated node, and under ZooKeeper it is a broker. Such a comparison is not like for
// like, and its report must say so.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <vector>

#include "sim/run/run.hpp"

namespace kraftsim::report {

/// How often one fault of a scenario was injected, and in how many of these cases it hit each role.
struct RolesHit {
  std::size_t fault = 0;  // index into Scenario::faults
  std::uint64_t times = 0;
  std::uint64_t broker = 0;  // combined nodes too
  std::uint64_t dedicated_controller = 0;
  std::uint64_t active_controller = 0;
};
/// One for each fault that hit a node in this run.
[[nodiscard]] std::vector<RolesHit> roles_hit(const scenario::Scenario& scenario, const scenario::RunResult& run);

struct RoleDifference {
  RolesHit baseline;
  RolesHit variant;
};
/// The faults for which "never", "sometimes" or "always" differs, of hitting a broker or the active controller. The
/// arguments are the results of roles_hit() for all runs.
[[nodiscard]] std::vector<RoleDifference> role_differences(std::span<const RolesHit> baseline,
                                                           std::span<const RolesHit> variant);
/// `scenario` is the baseline's.
[[nodiscard]] std::string role_difference_text(const RoleDifference& difference, const scenario::Scenario& scenario,
                                               const std::string& baseline, const std::string& variant);

}  // namespace kraftsim::report
