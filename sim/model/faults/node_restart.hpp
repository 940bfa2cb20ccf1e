// NodeRestart: the restart of one process: SIGTERM, SIGKILL after a grace period, a downtime, and the start.
// Rolling restarts and the migration's operator drive it, and decide for themselves when the node has recovered.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <vector>

#include "sim/model/host/control_plane.hpp"

namespace kraftsim::cluster {

class NodeRestart {
 public:
  enum class Action : std::uint8_t { kNone, kSignalled, kKilled, kExited, kStarted };

  /// Without a `grace` period the process is never killed. The start waits while a fault keeps the node down.
  NodeRestart(NodeId node, std::optional<Duration> grace) : node_(node), grace_(grace) {}

  /// Takes at most one step. `downtime` is called once, when the process has exited. A process that crashes and is
  /// restarted between two calls is signalled again.
  Action advance(ControlPlane& plane, const std::function<Duration()>& downtime);

  [[nodiscard]] bool has_exited() const { return starts_at_.has_value(); }
  [[nodiscard]] bool is_done() const { return done_; }
  /// When the grace period or the downtime ends; kNever if neither is running.
  [[nodiscard]] Time deadline() const { return done_ ? kraft::kNever : starts_at_.value_or(kills_at_); }

 private:
  [[nodiscard]] bool needs_signal(const world::World& world) const;

  NodeId node_;
  std::optional<Duration> grace_;
  std::vector<std::size_t> signalled_;  // World::boot of each node in the process
  Time kills_at_ = kraft::kNever;
  std::optional<Time> starts_at_;
  bool done_ = false;
};

/// The time from SIGTERM to SIGKILL under the node's supervision; none without one.
[[nodiscard]] std::optional<Duration> grace_of(const ClusterSpec& spec, NodeId node);

}  // namespace kraftsim::cluster
