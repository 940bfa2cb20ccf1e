// FaultSeen: a fault as the measures know it, with who held which role when it struck.
// What it does to a world is sim/model/faults'.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "core/base/time.hpp"
#include "sim/model/faults/fault.hpp"
#include "sim/model/spec/spec.hpp"

namespace kraftsim::measure {

using kraft::NodeId;
using kraft::Time;

struct FaultSeen {
  std::string text;                      // as the scenario has it: "crash controller:1"
  std::optional<cluster::FaultAction> action;
  std::vector<NodeId> nodes;             // whom it struck
  Time at{};
  std::optional<Time> ended;
  bool lasts = false;                    // it has an end of its own
  std::optional<NodeId> controller;      // the active controller at that moment
  std::optional<NodeId> ensemble_leader;
  bool struck_leader = false;            // it hit who led, or took away the majority
  std::vector<NodeId> started{};         // who was down and started as it ended
  std::optional<std::size_t> planned{};  // index into Scenario::faults
  std::vector<NodeId> clients{};         // see cluster::AppliedFault
  std::vector<NodeId> reachable{};       // likewise

  /// Whether it acts through this state of the world.
  [[nodiscard]] bool sets(world::Mechanism state) const { return action && traits(*action).mechanism == state; }
  [[nodiscard]] bool destroys(cluster::LostData loss) const { return action && traits(*action).loss == loss; }
  /// It is the restart of one process by a rolling restart, and lasts until that process is started.
  [[nodiscard]] bool is_of_roll() const { return action && traits(*action).is_roll() && !nodes.empty(); }
};
using FaultsSeen = std::vector<FaultSeen>;  // in order of time

}  // namespace kraftsim::measure
