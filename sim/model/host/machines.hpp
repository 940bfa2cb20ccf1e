// Who shares a machine with whom, told to the world; once for both coordinations.
//
// It must not know what machines cost: the world counts cores.
#pragma once

#include <vector>

#include "sim/model/spec/spec.hpp"
#include "sim/model/world/world.hpp"

namespace kraftsim::cluster {

/// All nodes must have been added, and those that share a process must do so already.
inline void place(world::World& world, const std::vector<MachineSpec>& machines) {
  for (const MachineSpec& machine : machines) {
    if (machine.nodes.empty()) continue;
    for (const NodeId node : machine.nodes) world.share_machine(node, machine.nodes.front());
    world.set_cores(machine.nodes.front(), machine.cores, machine.percent);
  }
}

}  // namespace kraftsim::cluster
