// SupervisorEvent: one decision of a service manager about one process.
// The supervisor in sim/run reports them; the event narrative turns them into restarts, probe kills and crash loops.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <vector>

#include "sim/observe/measure/causes/episodes.hpp"

namespace kraftsim::cluster {
struct SupervisionSpec;
}

namespace kraftsim::measure {

/// Why a process fails a probe.
enum class ProbeObstacle : std::uint8_t {
  kJvmStart,
  kRegistration,  // a broker waits for the controller or ZooKeeper
  kLogLoading,
  kPause,
  kBlockedAppends,
  kShutdown,
};

struct SupervisorEvent {
  enum class Type : std::uint8_t {
    kExit,         // the process has ended, and its restart is due after `delay`
    kRestart,      // after `delay`
    kGiveUp,       // the start limit forbids the restart
    kProbeFailed,  // the failure threshold is reached, and SIGTERM is sent
    kKill,         // the grace period has expired
  };
  Type type = Type::kExit;
  kraft::Time at{};
  std::vector<kraft::NodeId> nodes{};  // of the process, in ascending order
  std::shared_ptr<const cluster::SupervisionSpec> settings{};
  kraft::Time launched{};  // when the process's latest start began
  kraft::Duration delay{};
  bool unreadable_disk = false;  // kExit: the start failed
  bool startup_probe = false;    // kProbeFailed: otherwise the liveness probe
  ProbeObstacle obstacle{};      // kProbeFailed
};

[[nodiscard]] inline EpisodeList supervisor_events(const Episodes& episodes) {
  return episodes.all({Kind::kSupervisorRestart, Kind::kProbeFailed, Kind::kStartLimitReached});
}

[[nodiscard]] inline bool is_restart(const Episode& event) {
  return event.as<SupervisorEvent>().type == SupervisorEvent::Type::kRestart;
}

}  // namespace kraftsim::measure
