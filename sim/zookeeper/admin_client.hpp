// AdminClient: what people ask a ZooKeeper-mode cluster for: topics to be created and deleted. Whom to ask when is
// cluster::AdminClient's affair; a broker that is not the controller names who is.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "sim/cluster/admin_client.hpp"
#include "sim/zookeeper/effects.hpp"

namespace kraftsim::zookeeper {

class AdminClient {
 public:
  AdminClient(NodeId node, std::vector<NodeId> brokers) : node_(node), calls_(std::move(brokers)) {}

  void submit(Time now, NodeId via, const AdminRequest& request, Effects& fx);
  void receive(Time now, NodeId from, const AdminReply& reply, Effects& fx);
  void connection_lost(Time now, NodeId broker, Effects& fx);
  void timer(Time now, Effects& fx);
  /// The client no longer waits for an answer.
  void forget(std::uint64_t operation) {
    static_cast<void>(calls_.end(operation));
    requests_.erase(operation);
  }
  [[nodiscard]] Time wake_at() const { return calls_.wake_at(); }

 private:
  void finish(std::uint64_t operation, const std::string& error, Effects& fx);

  NodeId node_;
  cluster::AdminClient calls_;
  std::map<std::uint64_t, AdminRequest> requests_;  // of the open calls
};

}  // namespace kraftsim::zookeeper
