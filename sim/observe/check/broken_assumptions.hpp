// Finds the assumptions that a run has broken.
// Whether one of them exempts a violation is decided by `exemption` (assumption.hpp).
#pragma once

#include <optional>
#include <vector>

#include "sim/model/cluster.hpp"
#include "sim/observe/check/assumption.hpp"

namespace kraftsim::check {

/// The assumptions that are broken for the whole cluster.
[[nodiscard]] std::vector<BrokenAssumption> broken_assumptions(const model::Cluster& cluster,
                                                               const cluster::ClusterSpec& spec);
/// The assumptions that are broken only for the code that handles this event. `returned_leader` has reused a
/// leader epoch after losing records.
[[nodiscard]] std::vector<BrokenAssumption> broken_for_event(const world::Happening& event,
                                                             const model::Cluster& cluster,
                                                             const cluster::ClusterSpec& spec,
                                                             std::optional<kraft::NodeId> returned_leader);

}  // namespace kraftsim::check
