// PartitionChanges: requests the reassignments and preferred leader elections of a workload, and follows each
// reassignment through the committed metadata until its partitions have their target replicas.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "sim/cluster/control_plane.hpp"
#include "sim/measure/partition_change_result.hpp"

namespace kraftsim::scenario {

/// A partition has at most one target; a later reassignment replaces it, as in Kafka.
class PartitionChanges {
 public:
  [[nodiscard]] bool is_active() const { return !requests_.empty(); }

  /// The operation that makes the change now; none if the partitions are as requested already.
  [[nodiscard]] std::optional<cluster::Operation> request(const cluster::PartitionChange& change, std::uint64_t id,
                                                          const cluster::ClusterSpec& spec,
                                                          const cluster::ControlPlane& plane);
  /// Schedules Due::kReassignmentCheck after a change of partitions.
  void observe(const cluster::Observation& observation, world::World& world);
  void check(const cluster::ControlPlane& plane);
  [[nodiscard]] std::vector<measure::PartitionChangeResult> results(const cluster::ControlPlane& plane) const;

 private:
  using Partition = std::pair<std::string, std::int32_t>;
  struct Request {
    std::uint64_t operation = 0;
    measure::PartitionChangeResult result{};
    std::vector<Partition> remaining{};
  };

  [[nodiscard]] std::optional<std::vector<kraft::NodeId>> target_of(const cluster::PartitionChange& change,
                                                                    const cluster::PartitionStatus& status) const;
  void find_obstacle(const cluster::ControlPlane& plane, Request& request) const;

  std::vector<Request> requests_;
  std::map<Partition, std::vector<kraft::NodeId>> targets_;  // of the reassignments in progress
  std::map<kraft::NodeId, cluster::CatchUp> catch_ups_;      // in progress, by broker
  std::optional<kraft::Time> changed_at_;                    // the latest change, while a check is scheduled
};

}  // namespace kraftsim::scenario
