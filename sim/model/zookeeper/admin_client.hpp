// AdminClient: the requests and responses of administrative calls to a ZooKeeper-mode cluster. cluster::AdminClient
// chooses the broker and times the retries.
#pragma once

#include <cstdint>
#include <map>
#include <string>

#include "core/base/periodic.hpp"
#include "sim/model/host/admin_client.hpp"
#include "sim/model/world/reseed.hpp"
#include "sim/model/zookeeper/effects.hpp"

namespace kraftsim::zookeeper {

class AdminClient {
 public:
  AdminClient(const cluster::ClusterSpec& spec, std::uint64_t seed);

  void submit(world::World& world, const AdminRequest& request, Effects& fx);
  void receive(Time now, NodeId from, const AdminReply& reply, Effects& fx);
  void receive(world::World& world, NodeId from, const cluster::ClusterMetadata& metadata) {
    calls_.receive(world, from, metadata);
  }
  void connection_lost(Time now, const world::ConnectionLost& lost, Effects& fx);
  void timer(world::World& world, Effects& fx);
  /// The client no longer waits for an answer.
  void forget(std::uint64_t operation) {
    static_cast<void>(calls_.end(operation));
    requests_.erase(operation);
  }
  [[nodiscard]] Time wake_at() const { return calls_.wake_at(); }
  void reschedule(const kraft::NextRun& next_run) { calls_.reschedule(next_run); }
  void reseed(const engine::Reseed& reseed) { calls_.reseed(reseed); }

 private:
  void finish(std::uint64_t operation, const std::string& error, Effects& fx);

  cluster::AdminClient calls_;
  std::map<std::uint64_t, AdminRequest> requests_;  // of the open calls
};

}  // namespace kraftsim::zookeeper
