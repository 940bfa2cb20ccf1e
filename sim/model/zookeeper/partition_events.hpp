// PartitionEvents feeds committed ZooKeeper transactions to a cluster::PartitionFold.
// It keeps what the znodes do not show: which partitions are offline.
#pragma once

#include <set>

#include "sim/model/host/partition_fold.hpp"
#include "sim/model/zookeeper/ensemble/znode_tree.hpp"

namespace kraftsim::zookeeper {

class PartitionEvents {
 public:
  using Facts = cluster::PartitionFold::Facts;

  explicit PartitionEvents(const ZnodeTree& initial);

  /// `before` is the tree to which the transaction is about to be applied.
  void add(const ZnodeTree& before, const Txn& txn);
  /// Appends the changes since the previous call. Each partition is a transaction of its own, so one decision of the
  /// controller is usually spread over several calls.
  void report(NodeId controller, Facts& facts) { fold_.report(controller, facts); }
  [[nodiscard]] const cluster::TopicsCounted& counts() const { return fold_.counts(); }

 private:
  void count_topic(const DataRef& assignment, std::int64_t sign);
  void add_change(const ZnodeTree& tree, const Path& path, const PartitionState& before, const PartitionState& after);

  cluster::PartitionFold fold_;
  std::set<Path> offline_;  // partitions whose last in-sync replica has failed; ZooKeeper keeps it in the ISR
};

}  // namespace kraftsim::zookeeper
