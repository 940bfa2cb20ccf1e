// Nodes: the controllers and brokers of a KRaft cluster, their current settings, and the observations that they have
// made. Every other part of KraftCluster works on it, and it knows none of them.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <vector>

#include "sim/model/host/observation.hpp"
#include "sim/model/host/reason_throttle.hpp"
#include "sim/model/kraft/host.hpp"
#include "sim/model/kraft/reasons.hpp"
#include "sim/model/spec/spec.hpp"
#include "sim/model/world/world.hpp"

namespace kraftsim::kraft_host {

using cluster::ClusterSpec;

/// There is one host for each node of `spec()`, controllers first and in the order of their ids, and each host points
/// to its node in that specification.
class Nodes {
 public:
  static constexpr std::size_t kNone = SIZE_MAX;

  /// Adds the nodes to the world.
  Nodes(const ClusterSpec& spec, std::uint64_t seed, world::World& world);
  Nodes(const Nodes& other);
  ~Nodes();
  /// A copy must be given the copy of the world.
  void attach(world::World& world) { world_ = &world; }
  [[nodiscard]] world::World& world() const { return *world_; }

  /// Includes the settings that nodes have been given during the run.
  [[nodiscard]] const ClusterSpec& spec() const { return *spec_; }
  [[nodiscard]] const std::shared_ptr<const ClusterSpec>& shared_spec() const { return spec_; }
  /// `spec` must have the same nodes. References to the former specification become invalid.
  void replace_spec(ClusterSpec spec, const cluster::NodeSpec& replacement);
  /// Both metadata modes then run on the world, and the migration passes on the requests of the data plane.
  [[nodiscard]] bool is_migrating() const { return spec_->coordination == cluster::Coordination::kMigration; }
  [[nodiscard]] std::vector<NodeId> initial_voters() const;
  /// controller.quorum.voters, which names no directories. It is empty under kraft.version 1.
  [[nodiscard]] kraft::raft::VoterSet configured_voters() const;
  /// The same in the settings of one node.
  [[nodiscard]] kraft::raft::VoterSet configured_voters(const cluster::NodeSpec& node) const;
  /// Applies the stated skew and drift. A combined process has one clock, and its controller's settings prevail.
  void set_clocks();
  /// Gives a controller that is down an empty disk, as kafka-storage.sh format does.
  void format(NodeId controller);

  [[nodiscard]] std::vector<Host>& hosts() { return hosts_; }
  [[nodiscard]] const std::vector<Host>& hosts() const { return hosts_; }
  /// The index in `hosts()`, or kNone.
  [[nodiscard]] std::size_t index_of(NodeId id) const {
    const auto value = static_cast<std::size_t>(id.value());
    return value < index_of_.size() ? index_of_[value] : kNone;
  }
  [[nodiscard]] Host* find(NodeId id) {
    const std::size_t index = index_of(id);
    return index == kNone ? nullptr : &hosts_[index];
  }
  /// The node must exist.
  [[nodiscard]] const Host& at(NodeId id) const { return hosts_.at(index_of(id)); }

  /// Whether the process has ended, possibly in the current event.
  [[nodiscard]] bool is_gone(const Host& host) const {
    return host.replica() == nullptr || world_->process(host.id) == world::ProcessState::kDown;
  }
  /// A ZooKeeper-mode broker neither leads nor fetches until a request of the controller tells it to.
  [[nodiscard]] bool awaits_metadata(NodeId broker) const;
  /// Whether the log directory with the metadata log has failed. The roles of a combined process share it.
  [[nodiscard]] bool lacks_metadata_log(const Host& host) const;
  /// The number of partitions that the broker leads in this image, and whose log directory has failed.
  [[nodiscard]] std::int64_t unreadable_on(NodeId broker, const kraft::metadata::Image& image) const;

  // ---- the nodes that the current event may have changed, which the invariants check ----
  Host& touch(NodeId id);
  /// Makes this the first touched node, and returns it. Null if the cluster has no such node.
  Host* touch_first(NodeId id) {
    touched_ = index_of(id);
    return touched_ == kNone ? nullptr : &hosts_[touched_];
  }
  void forget_touched() {
    touched_ = kNone;
    also_touched_.clear();
  }
  /// Null if the event changed none.
  [[nodiscard]] const Host* touched() const { return touched_ != kNone ? &hosts_[touched_] : nullptr; }
  /// The indexes of the others, such as a process that a migration starts or ends during the same event.
  [[nodiscard]] const std::vector<std::size_t>& also_touched() const { return also_touched_; }

  // ---- observations ----
  void emit(NodeId id, cluster::Fact&& fact);
  void emit_and_trace(NodeId id, cluster::Fact fact);
  void emit_upgrade(NodeId id, cluster::UpgradeEvent&& event);
  /// Drops a reason that the node has reported recently.
  void report(NodeId id, std::optional<cluster::Reason> reason);
  void report_rejection(NodeId id, const Rejection& rejection);
  void take_observations(std::vector<cluster::Observation>& out);

 private:
  world::World* world_;
  std::shared_ptr<const ClusterSpec> spec_;
  std::vector<Host> hosts_;
  std::vector<std::size_t> index_of_;  // by id
  std::size_t touched_ = kNone;
  std::vector<std::size_t> also_touched_;
  std::vector<cluster::Observation> observations_;
  cluster::ReasonThrottle throttle_;
  cluster::Throttle<Rejection> rejection_throttle_;  // drops what `throttle_` would, before a Reason is built
};

/// The base of a part of KraftCluster. A copy refers to the nodes of the original until it is attached.
class NodesPart {
 public:
  explicit NodesPart(Nodes& nodes) : nodes_(&nodes), world_(&nodes.world()) {}
  void attach(Nodes& nodes) { *this = NodesPart(nodes); }

 protected:
  Nodes* nodes_;
  world::World* world_;
};

}  // namespace kraftsim::kraft_host
