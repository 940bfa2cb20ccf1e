// The payloads of those kinds of episodes that need more than the fact that began them.
// Each comment names the kinds that carry the type.
#pragma once

#include <string>
#include <utility>
#include <vector>

#include "sim/model/host/observation.hpp"
#include "sim/observe/measure/causes/episodes.hpp"

namespace kraftsim::measure {

/// kBrokersFenced
enum class FencingType : std::uint8_t {
  kRequested,  // in a controlled shutdown
  kSilent,
  kUnaware,  // the broker could reach the new controller, but had not discovered it
};

/// kProcessDown; kProcessEnded has kOwn if nothing had signalled the process, and otherwise no payload.
enum class ExitType : std::uint8_t { kClean, kUnclean, kOwn };

/// kStopped, which lasts from SIGTERM to the exit.
struct Shutdown {
  bool killed = false;
  bool restarted = false;
};

/// kSessionsBack, which lasts from the first expiry until as many new sessions exist.
struct SessionLoss {
  NodeId server;
  Time last_expiry{};
  cluster::SessionsExpired sum{};
  std::int64_t peak_connects = 0;  // per second
};

/// kVotersChange and kAdminChange
struct AdminRequest {
  cluster::QuorumChange change{};
  std::string who{};    // "controller 4"
  std::string what{};   // "added to the voter set"
  std::string error{};  // empty if it succeeded
};
[[nodiscard]] inline bool has_succeeded(const Episode& request) {
  return request.to && request.as<AdminRequest>().error.empty();
}

/// kIsrShrunk and kIsrExpanded, which last until the last batch of the change.
struct IsrDetails {
  std::int64_t last_in_sync = 0;
  std::int64_t unreplicated = 0;  // partitions of the cluster with one replica
};

/// kLogLoading and kCatchUp
template <class Fact> struct Progress {
  Time updated{};
  Fact first{};
  Fact last{};
  std::vector<std::pair<cluster::Bottleneck, Duration>> bottlenecks{};  // of a catch-up, with their total times
};

/// kWritesCached and kAppendsBlocked
struct Overload {
  Time since{};
  cluster::DiskOverloaded disk{};
  bool blocks = false;
};

/// kMoveEnded, which lasts until the brokers that still needed ZooKeeper have restarted.
struct EarlyEnd {
  std::vector<NodeId> left{};
  std::vector<NodeId> waiting{};
};

}  // namespace kraftsim::measure
