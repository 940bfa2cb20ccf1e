// The progress of a migration from ZooKeeper to KRaft: the operator's actions, and the periods in which it stalled.
// The events and the summary sentence both derive from these.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "sim/observe/narrative/narrative.hpp"

namespace kraftsim::measure {

/// The nodes that an operator's action restarts or stops.
inline const std::vector<NodeId>& targets_of(const Episode& act) { return act.as<cluster::OperatorActed>().nodes; }
/// The operator has performed all planned steps.
[[nodiscard]] bool is_plan_completed(const Episodes& episodes);
/// The fault that restarted the node with migration disabled, unless the operator has restarted it since.
[[nodiscard]] Causes without_flag(const Narrative& narrative, NodeId node, Time at);
/// "controller 3 is waiting for controller 2 to register as migration-ready"
[[nodiscard]] std::string driver_wait_text(const Narrative& narrative, const Episode& wait);

/// A period of at least 30 s in which the migration made no progress that the plan expects.
struct MigrationStall {
  Time from{};
  std::optional<Time> to{};  // none: it lasted until the end
  std::vector<NodeId> nodes{};
  std::string why{};
  Causes causes{};
  std::string advice{};  // begins with "; "; applies only to a stall that lasted until the end
  std::vector<Reason> reasons{};
  std::optional<std::size_t> cause{};  // the entry that initiated it, if that has no episode
};
/// The failed registrations must have been added to the narrative.
[[nodiscard]] std::vector<MigrationStall> migration_stalls(const Narrative& narrative);

}  // namespace kraftsim::measure
