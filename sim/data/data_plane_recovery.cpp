// Joins the recovery model to the data plane. A replica of a partition that clients use does not fetch until the model
// has drained its backlog; from then on it joins the ISR through Fetch requests, like any other.
#include "sim/data/data_plane.hpp"
#include "sim/data/recovery_model.hpp"

namespace kraftsim::data {

void DataPlane::add_recovery_model(const cluster::ClusterSpec& spec) {
  recovery_ = kraft::Boxed<RecoveryModel>(std::in_place, spec, places_.size());
  behind_.resize(places_.size());
}

void DataPlane::boot(world::World& world) {
  if (recovery_) recovery_->wake(world);
}

bool DataPlane::must_load_logs(world::World& world, NodeId broker, const cluster::ConfigValues& config) {
  if (!recovery_ || !recovery_->starts(broker, config)) return false;
  world.set_listening(broker, false);
  return true;
}

void DataPlane::load_logs(world::World& world, NodeId broker, bool fetches_unregistered) {
  recovery_->load_logs(world, broker, fetches_unregistered);
}

bool DataPlane::is_loading_logs(NodeId broker) const { return recovery_ && recovery_->is_loading(broker); }

bool DataPlane::close_logs(NodeId node) {
  return !recovery_ || !cluster::is_broker(node) || recovery_->close_logs(node);
}

bool DataPlane::models_catch_up(const std::string& topic, std::int32_t partition) const {
  return recovery_ && recovery_->covers(topic, partition);
}

void DataPlane::observe(const std::vector<cluster::Observation>& observations) {
  for (const cluster::Observation& observation : observations) recovery_->observe(observation);
}

RecoveryStep DataPlane::advance_recovery(cluster::ControlPlane& plane) {
  RecoveryStep step = recovery_->advance(plane);
  world::World& world = plane.world();
  for (std::size_t i = 0; i < behind_.size(); ++i) {
    const PartitionIndex partition(static_cast<std::int32_t>(i));
    const std::vector<NodeId> behind = recovery_->behind_in(partition.value());
    if (behind == behind_[i]) continue;
    for (auto& [id, broker] : brokers_) broker.replicas.set_behind(partition, behind);
    for (const NodeId released : std::exchange(behind_[i], behind)) {
      if (world.process(released) != world::ProcessState::kDown) {
        world.set_timer({released, kThread}, world.local_now(released));
      }
    }
  }
  return step;
}

}  // namespace kraftsim::data
