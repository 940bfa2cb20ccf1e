// A small cluster for recorders that are told by hand what it does.
#pragma once

#include <cstdint>

#include "sim/model/spec/partition_status.hpp"
#include "sim/model/spec/spec.hpp"

namespace kraftsim::measure {

inline cluster::ClusterSpec spec(cluster::Coordination coordination, std::int32_t coordinators = 3,
                                 std::int32_t brokers = 3) {
  cluster::ClusterSpec spec;
  spec.coordination = coordination;
  for (std::int32_t i = 1; i <= coordinators; ++i) spec.coordinators.emplace_back().id = cluster::coordinator_id(i);
  if (coordination == cluster::Coordination::kMigration) {
    for (std::int32_t i = 1; i <= 3; ++i) spec.coordinators.emplace_back().id = cluster::ensemble_id(i);
  }
  for (std::int32_t i = 1; i <= brokers; ++i) spec.brokers.emplace_back().id = cluster::broker_id(i);
  return spec;
}

/// These partitions of one topic get this leader, or -1 for none, as their only in-sync replica.
inline cluster::LeadershipsChanged led_by(std::int32_t leader, std::int32_t first, std::int32_t count) {
  cluster::LeadershipsChanged changed;
  cluster::PartitionStatus status{.topic = "topic",
                                  .replicas = {kraft::NodeId(101), kraft::NodeId(102), kraft::NodeId(103)},
                                  .max_lag = std::chrono::seconds(30)};
  if (leader >= 0) status.isr.push_back(status.leader.emplace(leader));
  for (status.index = first; status.index < first + count; ++status.index) changed.add(status);
  return changed;
}

}  // namespace kraftsim::measure
