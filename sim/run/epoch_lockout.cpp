// Compares each server's accepted epoch with the leader's epoch. A server that is out of the quorum for another reason
// suppresses the result, so that the lockout cannot hide it.
#include "sim/run/epoch_lockout.hpp"

#include <fmt/format.h>

#include "sim/model/zookeeper/cluster.hpp"
#include "sim/run/run.hpp"

namespace kraftsim::scenario {

std::optional<std::string> epoch_lockout(const zookeeper::ZookeeperCluster& plane) {
  const std::optional<kraft::NodeId> leader = plane.leader();
  if (!leader) return std::nullopt;
  const std::int64_t epoch = plane.server(*leader).epoch();
  std::optional<std::string> description;
  for (const auto& [node, server] : plane.servers()) {
    if (server.is_serving() || plane.world().process(node) == world::ProcessState::kDown) continue;
    if (server.accepted_epoch() <= epoch) return std::nullopt;
    description = fmt::format(
        "a ZooKeeper server cannot rejoin until the next leader election: "
        "server {} accepted epoch {}, and the leader has epoch {}",
        node.value(), server.accepted_epoch(), epoch);
  }
  return description;
}

void exempt_epoch_lockout(RunResult& run) {
  if (run.epoch_lockout) run.set_inconclusive({ReasonCode::kEpochLockout}, *run.epoch_lockout);
}

}  // namespace kraftsim::scenario
