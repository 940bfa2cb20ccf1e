// Computes the availability of every partition from changes of leaderships, brokers and links.
// cohorts.cpp has the definition of availability.
#pragma once

#include "sim/model/spec/spec.hpp"
#include "sim/observe/measure/detail/availability/cohorts.hpp"

namespace kraftsim::measure {

class AvailabilityTracker {
 public:
  explicit AvailabilityTracker(const cluster::ClusterSpec& spec);

  /// Outages and losses before this time, which may still be to come, are ignored.
  void begin(Time at) { cohorts_.begin(at); }
  void classes_changed(const cluster::ClassesChanged& changed, Time at);
  void writes_wait(const cluster::WritesWait& wait, Time at);
  void writes_resume(cluster::ClassId id, Time at);
  /// The committed metadata have this many partitions without a leader.
  void offline_changed(std::int64_t partitions, Time at);
  void controller_changed(NodeId controller, Time at);
  void broker_changed(NodeId broker, BrokerHealth health, Time at);
  void fence_changed(NodeId broker, bool is_fenced, Time at);
  void metadata_applied(NodeId broker, Time at);
  /// `client`, a broker or the clients' node, cannot connect to the broker `server` in this interval.
  void link_blocked(NodeId client, NodeId server, Time at, Time until);
  void logs_flushed(NodeId broker, Time at);
  /// The broker has lost its page cache, which was not written back after `disk_worked_until`.
  void power_lost(NodeId broker, Time disk_worked_until, Time at);
  void disk_erased(NodeId broker, Time at);

  [[nodiscard]] AvailabilityResult finish(Time end) const { return PartitionCohorts(cohorts_).finish(end); }

 private:
  [[nodiscard]] bool is_controller_isolated() const;
  void publish();

  std::vector<NodeId> brokers_;
  std::set<NodeId> fenced_;
  PartitionCohorts cohorts_;
  NodeId controller_{-1};
  std::int64_t offline_ = 0;
};

}  // namespace kraftsim::measure
