// ClientEffects: what a group of producers or consumers asks of the world in one step, and what it observed.
// It is plain data: the data plane applies it to the world.
#pragma once

#include <chrono>
#include <cstdint>
#include <utility>
#include <vector>

#include "sim/cluster/observation.hpp"
#include "sim/data/message.hpp"

namespace kraftsim::data {

/// Why a client's connection to a broker ended, or could not be established.
enum class Disconnect : std::uint8_t { kReset, kRequestTimeout, kRefused, kSetupTimeout };

struct ClientEffects {
  struct Acknowledged {
    PartitionIndex partition;
    LeaderEpoch epoch;
    Offset from;
    std::int64_t records = 0;
    Acks acks{};
  };
  std::vector<std::pair<NodeId, Message>> requests{};
  std::vector<std::pair<NodeId, Disconnect>> hang_ups{};  // connections to close
  std::vector<Acknowledged> acknowledged{};
  std::vector<Acknowledged> read{};  // by consumers
  std::vector<cluster::Fact> facts{};
};

/// A partition counts as unavailable once progress is overdue by this much.
inline constexpr kraft::Duration kStallThreshold = std::chrono::milliseconds(200);
/// Clients start before their topics exist. A partition that they have not found this long after its first leader was
/// elected counts as unavailable.
inline constexpr kraft::Duration kDiscoveryAllowance = std::chrono::seconds(3);

}  // namespace kraftsim::data
