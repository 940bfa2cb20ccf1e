// The output of `quorum describe`.
// It formats what the checks found, and makes no checks of its own.
#pragma once

#include <string>
#include <vector>

#include "sim/ops/quorum/problem.hpp"
#include "sim/ops/quorum/quorum.hpp"
#include "sim/ops/quorum/quorum_evidence.hpp"
#include "sim/report/data/layout.hpp"

namespace kraftsim::tools {

/// Replaces `status` and `replication` for a cluster in ZooKeeper mode.
[[nodiscard]] std::string zookeeper_status(const Quorum& quorum);
/// What the leader epoch says about past elections, and why other tools show another controller. Empty if the epoch
/// is unknown or 0.
[[nodiscard]] std::string election_note(const Quorum& quorum);
/// The scope needs a Quorum, its problems and their Coverage.
[[nodiscard]] report::Layout quorum_layout();

}  // namespace kraftsim::tools
