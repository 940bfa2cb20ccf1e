// The invariants that an engine evaluates, because they compare the objects of one of its processes.
// The engine reports a violation by the name of its invariant.
#pragma once

#include <optional>
#include <vector>

#include "sim/model/kraft/kraft_cluster.hpp"
#include "sim/observe/check/invariant_info.hpp"
#include "sim/observe/check/known_bugs/detector.hpp"
#include "sim/observe/check/replication/replication_checker.hpp"

namespace kraftsim::check {

[[nodiscard]] std::vector<InvariantInfo> engine_invariants();

/// The first finding of the last event after which the run cannot continue.
[[nodiscard]] std::optional<Violation> check_engine_findings(const kraft_host::KraftCluster& cluster,
                                                             const ReplicationChecker& replication,
                                                             KnownBugDetector& detector);

}  // namespace kraftsim::check
