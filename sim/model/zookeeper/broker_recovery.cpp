// The logs of a ZooKeeper-mode broker: their loading (KafkaServer.startup), and the errors of their disk. The broker
// registers only when it has loaded its logs, so the controller does not know of it until then. All its log directories
// are on one disk, so the first failed write halts it (LogManager.handleLogDirFailure).
#include "sim/model/data/recovery_step.hpp"
#include "sim/model/spec/recovery_spec.hpp"
#include "sim/model/zookeeper/cluster.hpp"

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
}

void ZookeeperCluster::logs_loaded(NodeId broker) {
  if (fails_log_recovery(broker)) return world_->die_of_disk(broker);
  Effects fx;
  start_broker(broker, fx);
  carry_out(broker, fx);
}

void ZookeeperCluster::start_broker(NodeId broker, Effects& fx) {
  brokers_.at(broker).start(world_->local_now(broker), fx);
  data_->started(*world_, broker);
  expect_disk_error(broker);
}

/// LogLoader.recoverSegment writes indexes and a producer snapshot.
bool ZookeeperCluster::fails_log_recovery(NodeId broker) const {
  return brokers_.at(broker).must_recover_logs() && world_->disk(broker).fails_write(/*sync=*/true);
}

void ZookeeperCluster::disk_failed(NodeId node) {
  const auto broker = brokers_.find(node);
  if (broker == brokers_.end() || broker->second.is_down()) return;
  expect_disk_error(node);
  Effects none;
  carry_out(node, none);  // sets its timer
}

void ZookeeperCluster::expect_disk_error(NodeId broker) {
  if (!world_->disk(broker).fails_write(/*sync=*/true)) return;
  const bool receives_records = spec_->recovery->partition_rate() > 0;
  brokers_.at(broker).schedule_next_write(world_->local_now(broker), receives_records && world_->refuses_write(broker));
}

}  // namespace kraftsim::zookeeper
