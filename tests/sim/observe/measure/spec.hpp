// A small cluster for recorders that are told by hand what it does.
#pragma once

#include <algorithm>
#include <cstdint>
#include <span>
#include <vector>

#include "sim/model/host/observation.hpp"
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

/// Numbered partitions with three replicas, in classes that split as their leaders change.
class Leaders {
 public:
  /// These partitions get this leader, or -1 for none, as their only in-sync replica.
  cluster::ClassesChanged led_by(std::int32_t leader, std::int32_t first, std::int32_t count) {
    class_of_.resize(std::max(class_of_.size(), static_cast<std::size_t>(first + count)), cluster::kNoClass);
    cluster::ClassesChanged changed{.controller = kraft::NodeId(1)};
    for (cluster::ClassId& id :
         std::span(class_of_).subspan(static_cast<std::size_t>(first), static_cast<std::size_t>(count))) {
      if (changed.moves.empty() || changed.moves.back().from != id) {
        changed.moves.push_back({.from = id, .to = classes_++, .leader = kraft::NodeId(leader), .replicas = 3});
        if (leader >= 0) changed.moves.back().isr.emplace_back(leader);
      }
      ++changed.moves.back().partitions;
      id = changed.moves.back().to;
    }
    return changed;
  }
  [[nodiscard]] cluster::ClassesChanged deletion(std::size_t partition) const {
    return {.moves = {{.from = class_of_.at(partition), .partitions = 1}}};
  }

 private:
  std::vector<cluster::ClassId> class_of_;
  cluster::ClassId classes_ = 0;
};

}  // namespace kraftsim::measure
