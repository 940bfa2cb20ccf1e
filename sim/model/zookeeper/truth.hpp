// Truth: the committed history as somebody would see it who stands outside, and what in it is worth observing.
//
// Several servers report a commit, and a new leader reports again what it inherits; here each transaction counts once.
#pragma once

#include <map>
#include <optional>
#include <utility>
#include <vector>

#include "sim/model/zookeeper/effects.hpp"
#include "sim/model/zookeeper/partition_events.hpp"
#include "sim/model/zookeeper/ensemble/znode_tree.hpp"

namespace kraftsim::zookeeper {

class Truth {
 public:
  using Facts = std::vector<std::pair<NodeId, cluster::Fact>>;

  explicit Truth(ZnodeTree tree) : tree_(std::move(tree)), events_(tree_) {}

  [[nodiscard]] bool has_seen(const Txn& txn) const { return txn.zxid <= tree_.last_zxid(); }
  /// Applies a transaction that it has not seen, as reported by `leader` at `now`, by its clock. `touched` receives the
  /// paths that it changed.
  void commit(Time now, NodeId leader, const Committed& committed, TouchedPaths& touched, Facts& facts);
  /// What the commits since the last call have done to topics, leaders and ISRs; the first call tells all.
  void report_partitions(NodeId leader, Facts& facts);
  /// The leader has let sessions expire.
  void sessions_expired(NodeId leader, const std::vector<SessionId>& sessions, Facts& facts) const;

  /// Whose broker /controller names.
  [[nodiscard]] std::optional<NodeId> controller() const;
  [[nodiscard]] bool is_registered(NodeId broker) const { return tree_.find(broker_path(broker)) != nullptr; }
  [[nodiscard]] const ZnodeTree& tree() const { return tree_; }
  [[nodiscard]] std::int64_t controller_epoch() const;
  [[nodiscard]] std::int64_t commits_after(Zxid zxid) const;
  [[nodiscard]] const cluster::TopicsCounted& counts() const { return events_.counts(); }

 private:
  void observe(const Path& touched, std::optional<NodeId> controller_before, Facts& facts) const;
  void track_marked_partitions(const Path& touched);
  void track_if_marked(PartitionKey key);

  ZnodeTree tree_;
  PartitionEvents events_;
  Leaderships reported_;
  std::vector<std::pair<Zxid, Zxid>> committed_;  // the first and the last of consecutive zxids
  // The partitions of topics that are marked for deletion. They serve no client, so they are not reported.
  std::map<PartitionKey, NodeId> marked_;  // with their leaders
  Leaderships marked_led_;                 // the sums of `marked_`
};

}  // namespace kraftsim::zookeeper
