// Administrative control of a node's process, as `systemctl stop` or the deletion of a pod provides it.
// Faults, rolling restarts and the migration's operator use it, so that a supervisor does not undo their work.
#pragma once

#include "sim/cluster/control_plane.hpp"

namespace kraftsim::cluster {

/// Sends SIGTERM. A JVM that is still starting has no shutdown hook yet and exits at once.
inline void send_sigterm(ControlPlane& plane, NodeId node) {
  if (plane.world().is_starting(node)) {
    plane.world().abort_start(node);
  } else {
    plane.stop_cleanly(node);
  }
}

/// Sends SIGTERM and keeps the supervisor from restarting the process until the next World::start.
inline void shut_down(ControlPlane& plane, NodeId node) {
  plane.world().hold(node);
  send_sigterm(plane, node);
}

}  // namespace kraftsim::cluster
