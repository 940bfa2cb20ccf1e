// Routes the recovery model's results to the part of a migrating cluster in which each broker runs.
#include "sim/model/data/recovery_step.hpp"
#include "sim/model/migration/cluster.hpp"

namespace kraftsim::migration {

cluster::StartupPhase MigrationCluster::startup_phase(NodeId node) const {
  if (!cluster::is_broker(node)) return ControlPlane::startup_phase(node);
  return modes_.at(node) == Mode::kKraft ? kraft_.startup_phase(node) : zookeeper_.startup_phase(node);
}

void MigrationCluster::advance_recovery() {
  data::RecoveryStep step = data_->advance_recovery(*this);
  for (auto& [broker, fact] : step.facts) observe(broker, std::move(fact));
  for (const NodeId broker : step.loaded) {
    modes_.at(broker) == Mode::kKraft ? kraft_.logs_loaded(broker) : zookeeper_.logs_loaded(broker);
  }
}

}  // namespace kraftsim::migration
