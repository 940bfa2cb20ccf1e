// EnsembleChecker: all invariants of a cluster that ZooKeeper coordinates, after every event; a value, so that a copied
// run goes on being checked. Under KRaft there is no ensemble, and Checker judges.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "core/base/boxed.hpp"
#include "sim/model/zookeeper/cluster.hpp"
#include "sim/observe/check/invariant_info.hpp"

namespace kraftsim::check {

/// The descriptors of all of them, in the order in which they are asked.
[[nodiscard]] std::vector<InvariantInfo> ensemble_invariants();

class EnsembleChecker {
 public:
  EnsembleChecker();

  /// To be called after each event that the cluster handled.
  [[nodiscard]] std::optional<Violation> after_event(const zookeeper::ZookeeperCluster& cluster,
                                                     const world::Happening& happening);

 private:
  struct Invariants;

  std::uint64_t steps_ = 0;
  kraft::Boxed<Invariants> invariants_;
};

}  // namespace kraftsim::check
