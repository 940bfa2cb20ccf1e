// The failure domains of a given cluster: its processes, shared machines and racks, as targets of faults.
// Only nodes and racks that exist are listed.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "sim/model/spec/spec.hpp"

namespace kraftsim::scenario {

struct FailureDomain {
  enum class Kind : std::uint8_t { kLeader, kCoordinator, kBroker, kMachine, kRack };
  Kind kind = Kind::kBroker;
  std::vector<std::string> targets{};
  bool has_brokers = false;
  /// A broker shares the process of a target that is given by role, but is not named. Faults of disks would miss it.
  bool has_unnamed_brokers = false;
};

/// The node as the target of a fault: "broker:2".
[[nodiscard]] std::string numbered_target(cluster::NodeId node, cluster::Coordination coordination);

/// Racks are listed only if there are at least two.
[[nodiscard]] std::vector<FailureDomain> failure_domains(const cluster::ClusterSpec& spec);

}  // namespace kraftsim::scenario
