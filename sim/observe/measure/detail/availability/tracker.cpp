// A committed change takes effect once a broker that clients can reach is able to receive it, because clients can then
// learn of it. Until then the brokers keep serving with the leaders and ISRs that they know.
#include "sim/observe/measure/detail/availability/tracker.hpp"

#include "sim/model/data/page_cache.hpp"

namespace kraftsim::measure {

AvailabilityTracker::AvailabilityTracker(const cluster::ClusterSpec& spec)
    : brokers_(cluster::ids_of(spec.brokers)), cohorts_(spec.availability) {}

bool AvailabilityTracker::is_controller_isolated() const {
  bool any_serves = false;
  for (const NodeId broker : brokers_) {
    const BrokerHealth& health = cohorts_.health(broker);
    const bool is_left_out = cohorts_.is_stale(broker) && fenced_.contains(broker);
    if (health.can_lead && !health.cut_off.contains(controller_) && !is_left_out) return false;
    // A broker that is paused or unreachable now may resume with its old metadata.
    any_serves = any_serves || health.can_lead || (health.has_metadata && cohorts_.withholds());
  }
  return any_serves;
}

void AvailabilityTracker::publish() {
  if (cohorts_.withholds() && !is_controller_isolated()) cohorts_.publish();
  cohorts_.set_controller_view(controller_, offline_);
}

void AvailabilityTracker::classes_changed(const cluster::ClassesChanged& changed, Time at) {
  controller_changed(changed.controller.value_or(controller_), at);
  const bool is_visible = !is_controller_isolated();
  for (const cluster::ClassMove& move : changed.moves) cohorts_.move(move, is_visible);
  publish();
}

void AvailabilityTracker::writes_wait(const cluster::WritesWait& wait, Time at) {
  cohorts_.advance(at);
  cohorts_.writes_wait(wait);
}

void AvailabilityTracker::writes_resume(cluster::ClassId id, Time at) {
  cohorts_.advance(at);
  cohorts_.writes_resume(id);
}

void AvailabilityTracker::offline_changed(std::int64_t partitions, Time at) {
  cohorts_.advance(at);
  offline_ = partitions;
  publish();
}

void AvailabilityTracker::controller_changed(NodeId controller, Time at) {
  cohorts_.advance(at);
  controller_ = controller;
  publish();
}

void AvailabilityTracker::broker_changed(NodeId broker, BrokerHealth health, Time at) {
  if (health == cohorts_.health(broker)) return;
  cohorts_.advance(at);
  cohorts_.set_health(broker, std::move(health));
  publish();
}

void AvailabilityTracker::fence_changed(NodeId broker, bool is_fenced, Time at) {
  cohorts_.advance(at);
  fenced_.erase(broker);
  if (is_fenced) fenced_.insert(broker);
  // Unlike a registration in ZooKeeper, unfencing requires a working controller.
  if (is_fenced || !cluster::is_broker(controller_))
    cohorts_.set_stale(broker, is_fenced && cohorts_.health(broker).has_metadata);
  publish();
}

void AvailabilityTracker::metadata_applied(NodeId broker, Time at) {
  cohorts_.advance(at);
  cohorts_.set_stale(broker, /*is_stale=*/false);
  publish();
}

void AvailabilityTracker::link_blocked(NodeId client, NodeId server, Time at, Time until) {
  if (until <= at) return;
  cohorts_.advance(at);
  cohorts_.block_link(client, server, until);
}

void AvailabilityTracker::logs_flushed(NodeId broker, Time at) {
  cohorts_.advance(at);
  cohorts_.flush(broker);
}

void AvailabilityTracker::power_lost(NodeId broker, Time disk_worked_until, Time at) {
  cohorts_.advance(at);
  cohorts_.lose_storage(broker, LossCause::kPowerLoss, disk_worked_until - data::kWritebackDelay);
}

void AvailabilityTracker::disk_erased(NodeId broker, Time at) {
  cohorts_.advance(at);
  cohorts_.lose_storage(broker, LossCause::kDiskErased, Time::min());
}

}  // namespace kraftsim::measure
