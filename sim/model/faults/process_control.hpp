// Administrative control of a node's process, as `systemctl stop` or the deletion of a pod provides it.
// Faults, rolling restarts and the migration's operator use it, so that a supervisor does not undo their work.
#pragma once

#include <algorithm>

#include "sim/model/host/control_plane.hpp"

namespace kraftsim::cluster {

/// Whether any node of this node's process is starting, running or paused.
[[nodiscard]] inline bool process_exists(const world::World& world, NodeId node) {
  return std::ranges::any_of(world.sharing(node), [&](NodeId each) { return world.exists(each); });
}

/// Whether the node was ever started. The controllers of a migration are not, until its operator provisions them.
[[nodiscard]] inline bool is_installed(const world::World& world, NodeId node) {
  return world.boot(node) > 0 || world.exists(node);
}

/// Starts the node, or leaves that to the end of the faults that keep it down.
inline void start_when_possible(world::World& world, NodeId node) {
  if (world.may_start(node)) return world.start(node);
  if (!world.planned_start(node)) world.plan_start(node, world.now());
}

/// Sends SIGTERM. A JVM that is still starting has no shutdown hook yet and exits at once.
inline void send_sigterm(ControlPlane& plane, NodeId node) {
  plane.world().abort_start(node);
  if (!process_exists(plane.world(), node)) return;
  plane.world().announce_stop(node);
  plane.stop_cleanly(node);
}

/// Sends SIGTERM and keeps the supervisor from restarting the process until the next World::start.
inline void shut_down(ControlPlane& plane, NodeId node) {
  plane.world().hold(node);
  plane.world().plan_start(node, std::nullopt);
  send_sigterm(plane, node);
}

}  // namespace kraftsim::cluster
