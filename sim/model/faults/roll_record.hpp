// The record of a rolling restart: its steps, its waits, and the obstacle that keeps it from taking the next step.
// Results store these, so enumerators are only ever appended.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "core/base/ids.hpp"
#include "core/base/time.hpp"
#include "sim/model/spec/spec.hpp"

namespace kraftsim::cluster {

struct Obstacle {
  enum class Kind : std::uint8_t {
    kNone,
    kShutdown,         // `nodes` have received SIGTERM and are still running
    kDowntime,         // the configured time between exit and start
    kWait,             // the configured pause after the gate
    kDown,             // `nodes` have no process
    kNoPower,          // nor a machine to start it on
    kPaused,           // `nodes` are paused
    kStarting,         // `nodes` have not opened their ports
    kLoadingLogs,      // because they are loading or recovering their logs
    kFenced,           // `nodes` are not registered and unfenced
    kNoController,     // there is no active controller
    kUnderReplicated,  // `partitions` lack a leader, or the replicas on `nodes` are out of sync
    kMinIsr,           // `partitions` would have fewer than min.insync.replicas, with `nodes` out of sync
    kNoQuorumLeader,   // of the controllers or the ZooKeeper ensemble
    kVotersBehind,     // `nodes` have not caught up with the leader
    kMetadataVersion,  // the change is in progress, or has failed with `error`
  };
  Kind kind = Kind::kNone;
  std::vector<NodeId> nodes{};
  std::int64_t partitions = 0;
  std::string error{};

  explicit operator bool() const { return kind != Kind::kNone; }
};

/// The object of "waiting for": "an active controller", "broker 2 to shut down".
[[nodiscard]] std::string awaited(const Obstacle& obstacle, Naming naming);

/// The restart of one process by a rolling restart.
struct RollStep {
  NodeId node{};   // the broker of a combined node
  Time stopped{};  // when it received SIGTERM
  bool killed = false;
  std::optional<Time> started{};
  std::optional<Time> serving{};  // listening and unfenced; none if the roll moved on or ended before that
};

/// A wait of a rolling restart at its gate that has ended successfully.
struct GateWait {
  NodeId node{};
  bool before_restart = false;
  Time from{};
  Time to{};
  Obstacle obstacle{};  // the one that lasted longest, as it was first seen
};

}  // namespace kraftsim::cluster
