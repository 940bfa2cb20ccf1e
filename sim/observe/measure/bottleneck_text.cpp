// A limit that a setting causes is named by its configuration key.
#include "sim/observe/measure/bottleneck_text.hpp"

#include <fmt/format.h>

#include "sim/model/spec/fault_words.hpp"
#include "sim/model/spec/keys/keys.hpp"

namespace kraftsim::measure {

std::string bottleneck_text(const cluster::Bottleneck& bottleneck, cluster::Naming naming) {
  using Limit = cluster::Bottleneck::Kind;
  const std::string leader = bottleneck.leader ? cluster::name(*bottleneck.leader, naming) : "";
  const std::string rate = cluster::about_bytes(bottleneck.bandwidth) + "/s";
  switch (bottleneck.kind) {
    case Limit::kFetchers:
      return fmt::format("{}: {} ({} per leader)", keys::kNumReplicaFetchers.name, bottleneck.setting, rate);
    case Limit::kReceiveBuffer:
      return fmt::format("{}: {} and the round trip to {} ({})", keys::kReplicaSocketReceiveBufferBytes.name,
                         bottleneck.setting, leader, rate);
    case Limit::kSendBuffer:
      return fmt::format("{}: {} on {}, and the round trip ({})", keys::kSocketSendBufferBytes.name, bottleneck.setting,
                         leader, rate);
    case Limit::kPacketLoss: return fmt::format("packet loss on the link from {} ({})", leader, rate);
    case Limit::kLink: return fmt::format("the link from {} ({})", leader, rate);
    case Limit::kFollowerNetwork: return fmt::format("its network interface ({})", rate);
    case Limit::kLeaderNetwork: return fmt::format("the network interface of {} ({})", leader, rate);
    case Limit::kFollowerDisk: return fmt::format("its disk ({})", rate);
    case Limit::kLeaderDisk: return fmt::format("the disk of {} ({})", leader, rate);
    case Limit::kThrottle:
      return fmt::format("the throttle of the reassignment ({}){}", rate,
                         leader.empty() ? "" : " on " + leader + ", which also counts the in-sync followers");
    case Limit::kLeaderless:
      return leader.empty() ? "those partitions have no leader" : "their leader, " + leader + ", is unavailable";
    case Limit::kLeaderUnreachable: return "it cannot reach " + leader;
    case Limit::kFollowerPaused: return "it is paused";
    case Limit::kFollowerDiskStalled: return "its disk is stalled";
    case Limit::kFollowerUnregistered: break;
  }
  return "it is not registered with the controller";
}

}  // namespace kraftsim::measure
