// The start of a ZooKeeper-mode broker under the recovery model (KafkaServer.startup). The broker registers only when
// it has loaded its logs, so the controller does not know of it until then.
#include "sim/data/recovery_step.hpp"
#include "sim/zookeeper/cluster.hpp"

namespace kraftsim::zookeeper {

cluster::StartupPhase ZookeeperCluster::startup_phase(NodeId node) const {
  using cluster::StartupPhase;
  if (world_->process(node) == world::ProcessState::kDown) return StartupPhase::kDown;
  if (!cluster::is_broker(node)) return StartupPhase::kListening;
  if (data_->is_loading_logs(node)) return StartupPhase::kLoadingLogs;
  const Broker& broker = brokers_.at(node);
  if (broker.is_closing()) return StartupPhase::kStopping;
  return broker.has_started() ? StartupPhase::kListening : StartupPhase::kStarting;
}

void ZookeeperCluster::advance_recovery() {
  data::RecoveryStep step = data_->advance_recovery(*this);
  for (auto& [broker, fact] : step.facts) observe(broker, std::move(fact));
  for (const NodeId broker : step.loaded) logs_loaded(broker);
  for (const auto& [leader, requests] : step.isrs) request_isrs(leader, requests);
}

void ZookeeperCluster::logs_loaded(NodeId broker) {
  Effects fx;
  brokers_.at(broker).start(world_->local_now(broker), fx);
  data_->started(*world_, broker);
  carry_out(broker, fx);
}

void ZookeeperCluster::request_isrs(NodeId leader, const std::vector<data::IsrRequest>& requests) {
  AlterPartition changes;
  for (const data::IsrRequest& request : requests) {
    const PartitionKey key{TopicNumber(request.topic + 1), request.partition};
    for (const NodeId replica : request.joined) changes.joined.emplace_back(key, replica);
    for (const NodeId replica : request.left) changes.left.emplace_back(key, replica);
  }
  Effects fx;
  brokers_.at(leader).want_members(world_->local_now(leader), changes, fx);
  carry_out(leader, fx);
}

}  // namespace kraftsim::zookeeper
