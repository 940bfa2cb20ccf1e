// Joins the recovery model to the data plane. A replica of a partition that clients use does not fetch until the model
// has drained its backlog; from then on it joins the ISR through Fetch requests, like any other.
#include <algorithm>

#include "sim/model/data/data_plane.hpp"
#include "sim/model/data/detail/recovery_model.hpp"

namespace kraftsim::data {

void DataPlane::add_recovery_model(const cluster::ClusterSpec& spec) {
  recovery_ = kraft::Boxed<RecoveryModel>(std::in_place, spec, places_);
  modelled_ = recovery_->sampled();
  behind_.resize(modelled_.size());
}

void DataPlane::submitted(const cluster::Operation& operation) {
  if (recovery_ && operation.kind == cluster::Operation::Kind::kReassign) recovery_->throttle(operation);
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
  if (brokers_.contains(node)) at(node).page_cache.sync(at(node).replicas);
  return !recovery_ || !cluster::is_broker(node) || recovery_->close_logs(node);
}

bool DataPlane::models_catch_up(const std::string& topic, std::int32_t partition) const {
  return recovery_ && recovery_->covers(topic, partition);
}

void DataPlane::observe(std::span<const cluster::Observation> observations) {
  for (const cluster::Observation& observation : observations) {
    recovery_->observe(observation);
    // A replica that a reassignment adds must not fetch before the model's next step.
    if (holds_alternative<cluster::LeadershipsChanged>(observation.fact)) update_behind(nullptr);
  }
}

RecoveryStep DataPlane::advance_recovery(cluster::ControlPlane& plane) {
  RecoveryStep step = recovery_->advance(plane);
  if (!step.isrs.empty() || !step.loaded.empty()) resume(plane.world());
  update_behind(&plane.world());
  return step;
}

/// Without a world to wake them, no follower is released.
void DataPlane::update_behind(world::World* world) {
  for (std::size_t i = 0; i < behind_.size(); ++i) {
    std::vector<NodeId> behind = recovery_->behind_in(modelled_[i]);
    for (const NodeId earlier : behind_[i]) {
      if (std::ranges::count(behind, earlier) > 0) continue;
      if (world == nullptr) {
        behind.push_back(earlier);
      } else if (world->process(earlier) != world::ProcessState::kDown) {
        resume(*world);
        world->set_timer({earlier, kThread}, clock_of(*world, earlier));
      }
    }
    if (behind == behind_[i]) continue;
    for (auto& [id, broker] : brokers_)
      broker.replicas.set_behind(PartitionIndex(static_cast<std::int32_t>(i)), behind);
    behind_[i] = std::move(behind);
  }
}

}  // namespace kraftsim::data
