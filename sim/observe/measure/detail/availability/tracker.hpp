// Computes the availability of every partition from changes of leaderships, brokers and links.
// A partition stores only the number of its cohort; cohorts.cpp has the definition of availability.
#pragma once

#include <boost/container/small_vector.hpp>

#include "sim/model/spec/spec.hpp"
#include "sim/observe/measure/detail/availability/cohorts.hpp"

namespace kraftsim::measure {

class AvailabilityTracker {
 public:
  explicit AvailabilityTracker(const cluster::ClusterSpec& spec);

  /// Outages and losses before this time, which may still be to come, are ignored.
  void begin(Time at) { cohorts_.begin(at); }
  void committed(NodeId controller, const cluster::LeadershipsChanged& changed, Time at);
  /// The committed metadata have this many partitions without a leader.
  void offline_changed(std::int64_t partitions, Time at);
  void controller_changed(NodeId controller, Time at);
  void broker_changed(NodeId broker, BrokerHealth health, Time at);
  void fence_changed(NodeId broker, bool is_fenced, Time at);
  void metadata_applied(NodeId broker, Time at);
  /// `client`, a broker or the clients' node, cannot connect to the broker `server` in this interval.
  void link_blocked(NodeId client, NodeId server, Time at, Time until);
  /// See PartitionCohorts::set_stall.
  void fetcher_changed(Fetcher fetcher, std::optional<Time> stalled_since, Time at);
  void logs_flushed(NodeId broker, Time at);
  /// The broker has lost its page cache, which was not written back after `disk_worked_until`.
  void power_lost(NodeId broker, Time disk_worked_until, Time at);
  void disk_erased(NodeId broker, Time at);

  [[nodiscard]] AvailabilityResult finish(Time end) const { return PartitionCohorts(cohorts_).finish(end); }

 private:
  using Id = PartitionCohorts::Id;

  using Change = cluster::LeadershipsChanged::Partition;
  /// A direct-mapped cache of PartitionCohorts::intern, which saves most of the cost of a change.
  struct KnownState {
    std::array<std::int32_t, 9> key{};  // leader, replicas, min ISR, longest lag, ISR size, ISR
    std::uint32_t state = 0;
  };
  static constexpr int kCacheBits = 8;

  [[nodiscard]] std::uint32_t state_of(const std::string& topic, const Change& change, const NodeId* isr);
  [[nodiscard]] std::uint32_t intern(const std::string& topic, const Change& change, const NodeId* isr);
  void advance(Time at);
  [[nodiscard]] bool is_controller_isolated() const;
  void publish();
  void apply(const cluster::LeadershipsChanged& changed);
  void remove_unmoved(std::size_t first_move);

  bool names_topics_;
  std::vector<NodeId> brokers_;
  std::set<NodeId> fenced_;
  PartitionCohorts cohorts_;
  std::map<std::string, std::uint32_t> topics_;                   // indexes into cohort_of_
  std::vector<boost::container::small_vector<Id, 4>> cohort_of_;  // by topic and partition
  std::vector<std::pair<std::uint32_t, std::uint32_t>> moved_;    // at this instant
  std::vector<KnownState> known_states_;
  NodeId controller_{-1};
  std::int64_t offline_ = 0;
  std::vector<cluster::LeadershipsChanged> withheld_;  // committed, but not yet known to a serving broker
};

}  // namespace kraftsim::measure
