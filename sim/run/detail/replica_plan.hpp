// ReplicaPlan: chooses the target replicas of a reassignment, one partition after the other.
// Where the action names no destination, it prefers a rack that the partition lacks, and then the emptiest broker.
#pragma once

#include <map>
#include <optional>
#include <vector>

#include "sim/model/spec/partition_status.hpp"
#include "sim/model/spec/spec.hpp"

namespace kraftsim::scenario {

/// A target never has a broker twice.
class ReplicaPlan {
 public:
  using Replicas = std::vector<kraft::NodeId>;

  /// `action` and `spec` must outlive it. Only `destinations` receive replicas, unless the action names a broker.
  ReplicaPlan(const cluster::OperatorAction& action, const cluster::ClusterSpec& spec, const Replicas& destinations,
              const std::vector<cluster::PartitionStatus>& partitions);

  /// `replicas` as the action changes them; none if there are too few destinations.
  [[nodiscard]] std::optional<Replicas> target(const cluster::PartitionStatus& status, Replicas replicas);

 private:
  [[nodiscard]] std::optional<kraft::NodeId> take_destination(const Replicas& replicas);

  const cluster::OperatorAction* action_;
  const cluster::ClusterSpec* spec_;
  std::map<kraft::NodeId, std::int64_t> load_;  // the replicas of each destination
};

}  // namespace kraftsim::scenario
