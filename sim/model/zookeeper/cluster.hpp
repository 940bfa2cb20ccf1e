// ZookeeperCluster: the same Kafka cluster coordinated by ZooKeeper, on the same world, behind the same port.
//
// It owns all nodes, hands each happening to the protocol object it concerns, and carries out that
// object's effects. It decides nothing of the protocol itself, but two things about the beginning of a run: the initial
// topics lie in ZooKeeper already, and no broker runs for controller before all have registered, since a controller
// that found most of them missing would move every leader to the first few.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "sim/model/host/control_plane.hpp"
#include "sim/model/host/propagation.hpp"
#include "sim/model/host/reason_throttle.hpp"
#include "sim/model/data/data_plane.hpp"
#include "sim/model/zookeeper/admin_client.hpp"
#include "sim/model/zookeeper/broker.hpp"
#include "sim/model/zookeeper/dense_map.hpp"
#include "sim/model/zookeeper/partition_status.hpp"
#include "sim/model/zookeeper/plain_sessions.hpp"
#include "sim/model/zookeeper/ensemble/server.hpp"
#include "sim/model/zookeeper/truth.hpp"

namespace kraftsim::zookeeper {

/// Where this coordination lives in the world's processes: by itself from the first thread, beside KRaft above KRaft's.
struct Berth {
  world::ThreadNumber first_thread = 0;
};

class ZookeeperCluster final : public cluster::ControlPlane {
 public:
  /// Adds its nodes to the world, which in a migration has the brokers and the clients already.
  ZookeeperCluster(const cluster::ClusterSpec& spec, std::uint64_t seed, world::World& world, data::DataPlane& data,
                   const Berth& berth = {});
  // Not inline, because they are large and every user would compile them.
  ZookeeperCluster(const ZookeeperCluster& other);
  ~ZookeeperCluster() override;

  /// A copy must be given the copies of the world and the data plane.
  void attach(world::World& world, data::DataPlane& data) {
    world_ = &world;
    data_ = &data;
  }
  void boot() override;
  void handle(const world::Happening& happening) override;
  void submit(const cluster::Operation& operation) override;
  [[nodiscard]] std::vector<NodeId> resolve(const cluster::Target& target, kraft::Rng& rng) const override;
  [[nodiscard]] std::span<const cluster::DataClients> data_clients() const override {
    return spec_->workload.data_clients;
  }
  void stop_cleanly(NodeId node) override;
  void before_crash(NodeId node, const cluster::CrashFault& how) override;
  [[nodiscard]] bool can_wipe_disks() const override { return true; }
  void disk_failed(NodeId node) override;
  [[nodiscard]] Progress progress() const override;
  [[nodiscard]] bool could_commit() const override;
  [[nodiscard]] std::vector<Time> unpropagated() const override { return propagation_.pending(); }
  [[nodiscard]] cluster::StartupPhase startup_phase(NodeId node) const override;
  [[nodiscard]] std::vector<NodeState> node_states(Counts detail) const override;
  void visit_partitions(const cluster::PartitionVisitor& each) const override { partition_reader().visit_all(each); }
  [[nodiscard]] cluster::Membership membership() const override;
  [[nodiscard]] std::int64_t outdated_partitions(NodeId controller) const override;
  [[nodiscard]] cluster::ClusterMetadata metadata_at(NodeId broker) const override {
    return brokers_.at(broker).metadata();
  }
  void configure(NodeId node, const cluster::ConfigValues& settings) override;
  void reinstall(NodeId node, const cluster::NodeChange& change) override;
  [[nodiscard]] bool ready() const override { return ready_; }
  /// Moves the selected periodic timers of the running processes and of the admin clients.
  void apply_phases(cluster::TimerPhases& phases);
  void reseed(const engine::Reseed& reseed);
  void take_observations(std::vector<cluster::Observation>& out) override;
  [[nodiscard]] std::vector<std::string> describe() const override;

  // ---- for a larger cluster, of which this is a part ----
  /// Sends what a node wants to say that is none of this cluster's own, but speaks with its servers or brokers.
  void speak(NodeId node, Effects& fx);
  /// The broker's partitions have other leaders; it closes its session and ends.
  void end(NodeId broker);
  void want_isrs(NodeId leader, const std::vector<data::DataPlane::WantedIsr>& wanted);
  /// Whether its controller, and not KRaft's, decides the classes of partitions.
  void own_partitions(bool owns) { owns_partitions_ = owns; }
  /// Acts on a data::RecoveryStep.
  void logs_loaded(NodeId broker);
  /// Who waits for this operation's answer waits no longer.
  void forget(std::uint64_t operation) { admin_.forget(operation); }
  void forget_last_event();

  // ---- for tests and invariants ----
  [[nodiscard]] const Server& server(NodeId node) const { return servers_.at(node); }
  [[nodiscard]] const Broker& broker(NodeId node) const { return brokers_.at(node); }
  void set_kraft_epoch(NodeId broker, std::int64_t epoch) { brokers_.at(broker).set_kraft_epoch(epoch); }
  [[nodiscard]] const PlainSessions& sessions() const { return sessions_; }
  [[nodiscard]] const Truth& truth() const { return truth_; }
  /// The brokers and servers that have ever lost their disks.
  [[nodiscard]] const std::set<NodeId>& wiped() const { return wiped_; }
  [[nodiscard]] const DenseMap<NodeId, Server>& servers() const { return servers_; }

  // ---- of the last event, for invariants ----
  struct Told {
    NodeId from;
    NodeId to;
    MessageRef message;
  };
  struct CommittedTxn {
    TxnRef txn;
    TouchedPaths touched;
  };
  /// The ConnectResponses, ClientReplies and WatchEvents that were sent. No invariant reads other packets here.
  [[nodiscard]] const std::vector<Told>& said() const { return said_; }
  /// For the first time.
  [[nodiscard]] const std::vector<CommittedTxn>& committed() const { return committed_; }
  /// Sessions that the ensemble's leader let expire, with their time-outs.
  [[nodiscard]] const std::vector<std::pair<SessionId, Duration>>& expired() const { return expired_; }

  /// The server that leads the ensemble, if one does.
  [[nodiscard]] std::optional<NodeId> leader() const;

 private:
  static constexpr std::uint32_t kDueConfigs = cluster::kFirstCoordinationDue + 1;

  [[nodiscard]] cluster::NodeSpec& reconfigured(NodeId id);
  [[nodiscard]] const cluster::NodeSpec& spec_of(NodeId broker) const;
  void started(NodeId node, Effects& fx);
  /// The broker's logs are loaded.
  void start_broker(NodeId broker, Effects& fx);
  [[nodiscard]] bool fails_log_recovery(NodeId broker) const;
  void expect_disk_error(NodeId broker);
  void bind_election_port(NodeId server, Effects& fx);
  void segment_arrived(const world::Arrived& segment, Effects& fx);
  void note_server_address(NodeId broker, NodeId server);
  void report_propagation();
  void ended(NodeId node);
  void arrived(NodeId node, NodeId from, const Message& message, Effects& fx);
  void connection_lost(const world::ConnectionLost& lost, Effects& fx);
  void timer_fired(NodeId node, Effects& fx);
  void release_elections();
  // ---- empty disks (replaced_nodes.cpp) ----
  void wipe(NodeId node);
  /// To be called after each step of a server, once any has lost its disk.
  void note_lost_metadata(NodeId server);
  [[nodiscard]] bool finds_other_cluster(NodeId broker, NodeId server) const;
  // ---- an operator's requests (operations.cpp) ----
  /// The ensemble has committed a dynamic configuration.
  void config_changed(NodeId server);
  void deliver_configs();
  /// What a node did in one step.
  void carry_out(NodeId node, Effects& fx);
  void set_timer(NodeId node, Time wake);
  /// Carries out the acts and removes them.
  void act(NodeId node, std::vector<Act>& acts);
  void record_decisions(NodeId server, const Effects& fx);
  void report_expiries(NodeId leader, const std::vector<SessionId>& sessions);
  // ---- the data plane (partition_feed.cpp) ----
  void pass_on_decision(NodeId controller, const Decided& decided);
  void learn_partitions(NodeId broker, const Learned& learned);
  void reject_expansions(NodeId leader, const std::vector<IsrChange>& rejected);
  [[nodiscard]] data::MinInsync min_insync() const;
  void settle_data();

  /// Both metadata modes then run on the world, and sim/model/migration passes on what the data plane asks for.
  [[nodiscard]] bool is_migrating() const { return spec_->coordination == cluster::Coordination::kMigration; }
  void advance_recovery();
  void observe(NodeId node, cluster::Fact&& fact);
  struct NodeStatus {
    std::uint64_t fingerprint;
    Time wake_at;
  };
  [[nodiscard]] NodeStatus status(NodeId node) const;
  [[nodiscard]] TopicNumber number_of(const std::string& topic);
  [[nodiscard]] PartitionStatusReader partition_reader() const;
  [[nodiscard]] world::ThreadNumber on(world::ThreadNumber thread) const {
    return static_cast<world::ThreadNumber>(berth_.first_thread + thread);
  }

  std::shared_ptr<const cluster::ClusterSpec> spec_;
  Berth berth_;
  DenseMap<NodeId, Server> servers_;
  DenseMap<NodeId, Broker> brokers_;
  PlainSessions sessions_;
  AdminClient admin_;
  Truth truth_;
  data::DataPlane* data_;
  DenseMap<NodeId, Time> timers_;             // as the world has them
  DenseMap<NodeId, std::int64_t> to_write_;  // bytes that a sync thread is about to be given
  std::map<NodeId, cluster::NodeSpec> settings_;  // of the nodes that were given others
  std::map<NodeId, data::ReplicaConfig> replica_configs_;  // with which the brokers last started
  struct Binding {
    std::int64_t failures = 0;
    Time next{};  // by the server's clock
  };
  std::map<NodeId, Binding> unbound_;  // servers that have yet to bind their election port
  /// The servers' addresses when the broker started, if its release never resolves them again.
  std::map<NodeId, std::map<NodeId, world::Address>> first_addresses_;
  cluster::Propagation propagation_;
  bool owns_partitions_ = true;
  std::int64_t deciding_epoch_ = 0;  // of the last controller whose decision the data plane has heard
  std::set<NodeId> to_wipe_;  // when their processes end or start
  std::set<NodeId> wiped_;
  bool has_lost_metadata_ = false;
  bool has_dynamic_config_ = false;  // an operator has requested values that the simulation depends on
  std::set<NodeId> with_stale_config_;
  bool elections_released_ = false;
  bool ready_ = false;
  std::optional<NodeId> active_controller_;
  std::vector<cluster::Observation> observations_;
  cluster::ReasonThrottle throttle_;
  std::vector<Told> said_;
  std::vector<CommittedTxn> committed_;
  std::vector<std::pair<SessionId, Duration>> expired_;
  // Buffers that are cleared before each use, and kept only for their capacity.
  Effects event_effects_;       // of `handle`
  Truth::Facts decision_facts_;  // of `record_decisions`
};

}  // namespace kraftsim::zookeeper
