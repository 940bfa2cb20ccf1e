// KraftCluster: controllers and brokers of core/node, hosted on a World; one implementation of the ControlPlane port.
//
// A host does for a node what raft/step.hpp and node/step.hpp ask of it and nothing else: it hands over what arrived,
// charges the thread for it, performs the writes, keeps back what must wait for them, sends the rest, carries what one
// thread has for another, arms the timers. What the node notices becomes observations. The node code does not know that
// it is simulated, and nothing here decides anything for it.
//
// Checkers look in through `hosts()`: const views of each live node and of its disk.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "core/metadata/apply_cache.hpp"
#include "core/node/migration_driver.hpp"
#include "sim/cluster/control_plane.hpp"
#include "sim/cluster/propagation.hpp"
#include "sim/cluster/reason_throttle.hpp"
#include "sim/cluster/spec.hpp"
#include "sim/data/data_plane.hpp"
#include "sim/kraft/clients.hpp"
#include "sim/kraft/controller_step.hpp"
#include "sim/kraft/fence_changes.hpp"
#include "sim/kraft/host.hpp"
#include "sim/kraft/leaderships.hpp"
#include "sim/kraft/partition_events.hpp"
#include "sim/kraft/partitions_in_use.hpp"
#include "sim/kraft/reasons.hpp"
#include "sim/world/world.hpp"
#include "sim/kraft/replication/replica_update.hpp"

namespace kraftsim::cluster {
struct LevelUnsupported;
struct QuorumStateMismatch;
}  // namespace kraftsim::cluster

namespace kraftsim::kraft_host {

using cluster::ClusterSpec;

/// A real vote on its way: granted to a candidate, or a candidate's own when it asks for others'.
struct VoteCast {
  NodeId voter;
  kraft::Epoch epoch;
  NodeId candidate;
};

class KraftCluster final : public cluster::ControlPlane {
 public:
  /// Adds its nodes to the world.
  KraftCluster(const ClusterSpec& spec, std::uint64_t seed, world::World& world, data::DataPlane& data);
  // Not inline, because they are large and every user would compile them.
  KraftCluster(const KraftCluster& other);
  ~KraftCluster() override;
  /// Assigns its channels to the threads that serve them.
  static void route(world::WorldOptions& options);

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
  [[nodiscard]] bool reads_wall_clock() const override { return true; }
  [[nodiscard]] bool keeps_disk_contents() const override { return true; }
  void before_crash(NodeId node, const cluster::CrashFault& how) override;
  void lie_about_fsync(NodeId node, bool lying) override;
  bool damage_disk(NodeId node, cluster::DamageFault& fault, kraft::Rng& rng) override;
  bool fail_log_dir(NodeId node, std::int32_t number) override;
  [[nodiscard]] std::vector<cluster::File> log_dir(NodeId node) const override;
  void measure_disk_growth() override;
  [[nodiscard]] std::vector<cluster::DiskUsage> disk_usage() const override;
  [[nodiscard]] std::vector<Time> unpropagated() const override { return propagation_.pending(); }
  [[nodiscard]] std::vector<NodeId> forgetful() const override;
  [[nodiscard]] std::vector<NodeId> misled() const override;
  [[nodiscard]] bool has_unsynced_writes(NodeId id) const override;
  [[nodiscard]] Progress progress() const override;
  [[nodiscard]] cluster::StartupPhase startup_phase(NodeId node) const override;
  [[nodiscard]] std::vector<NodeState> node_states(Counts detail) const override;
  void visit_partitions(const cluster::PartitionVisitor& visitor) const override;
  [[nodiscard]] cluster::Membership membership() const override;
  /// Of every partition.
  [[nodiscard]] cluster::LeadershipsChanged leaderships();
  [[nodiscard]] cluster::ClusterMetadata metadata_at(NodeId broker) const override;
  void configure(NodeId id, const cluster::ConfigValues& settings) override;
  void reinstall(NodeId id, const cluster::NodeChange& change) override;
  void give_up_quorum_changes() override;
  [[nodiscard]] bool ready() const override;
  /// Moves the selected periodic timers of the running processes and of the admin clients.
  void apply_phases(cluster::TimerPhases& phases);
  void reseed(const engine::Reseed& reseed);
  void take_observations(std::vector<cluster::Observation>& out) override;
  [[nodiscard]] std::vector<std::string> describe() const override;

  // ---- for a larger cluster, of which this is a part ----
  /// Of a broker that is about to start: it runs with ZooKeeper as well, or no longer.
  void run_beside_zookeeper(NodeId broker, bool beside) { find(broker)->beside_zookeeper = beside; }
  /// Gives a controller that is down an empty disk: kafka-storage format.
  void format(NodeId controller);
  /// Of a process that speaks with ZooKeeper first: the KRaft half of it begins.
  void start(NodeId node);
  /// The broker's process has ended, or is about to, by the will of its other half.
  void end(NodeId broker);
  /// That broker, which runs beside ZooKeeper, was told of its partitions by a controller of KRaft's or of ZooKeeper's
  /// last, and asks the same for ISRs.
  void told_by(NodeId broker, bool kraft);
  /// For that controller, from its migration driver.
  void migrate(NodeId controller, world::ThreadNumber from, kraft::node::Migrate&& records);
  void want_isr(data::DataPlane::WantedIsr&& wanted);
  /// Acts on a data::RecoveryStep.
  void logs_loaded(NodeId broker);
  void request_isrs(NodeId leader, const std::vector<data::IsrRequest>& requests);
  void forget_last_event();
  /// What controllers have for their migration drivers since the last call.
  struct ForMigration {
    NodeId controller;
    kraft::Variant<kraft::node::MigrationNews, kraft::node::Migrated> what;
  };
  [[nodiscard]] std::vector<ForMigration> take_for_migration() { return std::exchange(for_migration_, {}); }
  /// Brokers beside ZooKeeper that have let go of their partitions, and whose process may end.
  [[nodiscard]] std::vector<NodeId> take_left() { return std::exchange(left_, {}); }
  [[nodiscard]] std::optional<NodeId> active_controller() const { return active_; }
  /// Who waits for this operation's answer waits no longer.
  void forget(std::uint64_t operation) { clients_.forget(operation); }

  // ---- for checkers ----
  [[nodiscard]] const std::vector<Host>& hosts() const { return hosts_; }
  /// With the settings that nodes have been given since.
  [[nodiscard]] const ClusterSpec& spec() const { return *spec_; }
  /// controller.quorum.voters, which names no directories. Under kraft.version 1 nobody is configured.
  [[nodiscard]] kraft::raft::VoterSet configured_voters() const;
  void set_clocks();
  /// The first host whose state the last event may have changed; none if it changed none.
  [[nodiscard]] const Host* touched() const { return touched_ != SIZE_MAX ? &hosts_[touched_] : nullptr; }
  /// The indexes in `hosts` of the others, such as a process that a migration starts or ends during the same event.
  [[nodiscard]] const std::vector<std::size_t>& also_touched() const { return also_touched_; }

  /// False if the node's disk lacks something or holds something damaged: its next process may end at once.
  [[nodiscard]] bool disk_is_sound(const Host& host) const {
    return !host.disk.is_damaged() && !lacks_metadata_log(host) && !is_disk_full(host);
  }

  /// True if the node's next process will exit, or stay unregistered, because of its release or its voters.
  [[nodiscard]] bool refuses_to_start(const Host& host) const;
  [[nodiscard]] const Upgrades& upgrades() const { return upgrades_; }

  /// Raft messages that left a node in the last `handle`, in order.
  [[nodiscard]] const std::vector<const kraft::raft::Message*>& sent() const { return sent_; }
  /// True if the node dropped connections in the last `handle`, because requests on them timed out.
  [[nodiscard]] bool dropped_connections() const { return dropped_connections_; }
  /// Real votes that left a node in the last `handle`.
  [[nodiscard]] const std::vector<VoteCast>& votes_cast() const { return votes_cast_; }
  /// The exception that halted an external engine's process in the last `handle`.
  [[nodiscard]] const std::optional<std::string>& fatal_fault() const { return fatal_fault_; }
  /// An exception that an external controller survived in the last `handle`.
  [[nodiscard]] const std::optional<std::string>& controller_fault() const { return controller_fault_; }
  /// Set if an external Raft client polled without waiting in the last `handle`; see external::Incidents.
  [[nodiscard]] const std::optional<std::string>& busy_loop() const { return busy_loop_; }
  /// How an external engine contradicted one of its settings in the last `handle`.
  [[nodiscard]] const std::optional<std::string>& ignored_setting() const { return ignored_setting_; }
  /// The steps in the last `handle` in which a controller was active or sent a response. None in a migration.
  [[nodiscard]] const std::vector<ControllerStep>& controller_steps() const { return controller_steps_; }

  /// The violations that the engine reported in the last `handle`.
  [[nodiscard]] const std::vector<external::Finding>& engine_findings() const { return engine_findings_; }
  /// The changes of Kafka's topic logs in the last `handle`.
  [[nodiscard]] const std::vector<ReplicaUpdate>& replica_updates() const { return replica_updates_; }

  // ---- external engines ----
  /// Those that have run so far, in order; empty if every node is native.
  [[nodiscard]] std::vector<external::EngineBuild> engine_builds() const;
  /// Of an external node that has started. The release is the one that the engine reports.
  [[nodiscard]] const std::string& engine_release(const Host& host) const;
  [[nodiscard]] external::BuildChanges engine_changes(const Host& host) const;
  [[nodiscard]] std::uint64_t engine_steps() const;
  /// The inputs of Kafka's schemas, and whether the run has varied each. Some node must be external.
  [[nodiscard]] const std::map<std::string, bool>& schema_inputs() const;
  /// Keeps the engine's log lines from now on. A trace has them too, at INFO or this level.
  void keep_engine_log(external::LogLevel level) { engine_log_level_ = level; }
  [[nodiscard]] const std::vector<external::LogLine>& engine_log() const { return engine_log_; }

 private:
  static constexpr std::uint32_t kDueShutdown = cluster::kFirstCoordinationDue;
  static constexpr std::uint32_t kDueExit = cluster::kFirstCoordinationDue + 1;
  static constexpr std::uint32_t kDueLogDirFailure = cluster::kFirstCoordinationDue + 2;

  [[nodiscard]] kraft::raft::VoterSet configured_voters(const cluster::NodeSpec& node) const;
  [[nodiscard]] std::size_t index_of(NodeId node) const;
  [[nodiscard]] Host* find(NodeId node);
  void dispatch(const world::Happening& happening);
  void on_connection_lost(Host& host, const world::ConnectionLost& lost);
  void on_crashed(Host& host, Time at);
  void on_due(const world::Due& due);
  /// Records that the current event may change this node.
  Host& touch(NodeId id);
  void start_process(Host& host);
  void end_process(Host& host);
  void ask_to_stop(const Host& host, kraft::Duration delay);
  void leave(Host& host);
  [[nodiscard]] static std::uint64_t name_of_process(const Host& host);
  void shut_down(Host& host);

  // ---- external engines (external_nodes.cpp) ----
  void open_engine();
  void start_external(Host& host, const kraft::node::ControllerConfig& config, std::uint64_t raft_seed,
                      std::uint64_t controller_seed);
  /// Returns the engine's lifecycle manager, if the broker runs it.
  [[nodiscard]] std::shared_ptr<kraft::node::Lifecycle> start_external_broker(Host& host,
                                                                              const kraft::node::BrokerConfig& config,
                                                                              std::uint64_t seed);
  [[nodiscard]] external::NodeStart external_start(const Host& host, std::uint64_t seed) const;
  void lose_external_connection(Host& host, external::Connection connection);
  void update_engine_log_level();
  [[nodiscard]] bool settle_incidents(Host& host);

  // ---- Kafka's replication code (replication/replicating_brokers.cpp) ----
  void attach_kafka_replicas();
  /// False if that has halted the process.
  [[nodiscard]] bool close_kafka_replicas(Host& host);
  void settle_kafka_replicas();
  void collect_replica_updates();
  /// Sends generated requests to the brokers, and returns one for the controller unless no controller runs.
  [[nodiscard]] std::optional<kraft::node::Body> generate_from_schemas(std::uint64_t seed);

  // ---- the capacity of metadata disks (disk_capacity.cpp) ----
  void open_metadata_disk(Host& host);
  void use_disk_space(Host& host, const kraft::raft::Persist& persist);
  [[nodiscard]] bool is_disk_full(const Host& host) const;
  [[nodiscard]] static std::int64_t disk_bytes(const Host& host);

  // ---- new releases and voters (node_changes.cpp) ----
  [[nodiscard]] cluster::NodeSpec next_spec(const Host& host) const;
  void replace_spec(const cluster::NodeSpec& replacement);
  [[nodiscard]] std::optional<cluster::QuorumStateMismatch> quorum_state_mismatch(const Host& node) const;
  /// False if the process has refused to start.
  [[nodiscard]] bool install(Host& host);
  void record_voters(Host& host);
  void check_leader(Host& host);
  [[nodiscard, gnu::noinline]] bool lacks_address(const Host& host, NodeId peer) const;
  void note_uncounted_voter(const Host& host, NodeId leader);
  void emit_upgrade(NodeId id, cluster::UpgradeEvent&& event);

  // ---- nodes of different releases (mixed_releases.cpp) ----
  [[nodiscard]] std::optional<kraft::metadata::SupportedLevels> stated_levels(const Host& host) const;
  void set_feature_support(const Host& host, kraft::node::ControllerConfig& config) const;
  [[nodiscard]] std::optional<cluster::LevelUnsupported> unsupported_level(const cluster::NodeSpec& node,
                                                                           std::int16_t metadata_version,
                                                                           std::int16_t kraft_version) const;
  void check_levels(Host& host);
  /// Why Kafka's controller on this node must halt on the feature levels that have been written, if it must.
  [[nodiscard]] std::optional<cluster::LevelUnsupported> unsupported_by_kafka(const cluster::NodeSpec& node) const;
  void note_written_levels(const kraft::records::MetadataRecords& records);
  void halt_on_level(const Host& host, cluster::LevelUnsupported&& unsupported);
  void note_refusal(const Host& host, const kraft::node::MetadataVersionRefused& refused);
  [[nodiscard]] bool refuses_kraft_version(const Host& host, std::int16_t level);
  /// True if the request was refused before it reached the replica.
  [[nodiscard]] bool refuses(Host& host, const kraft::raft::Message& request);
  [[gnu::noinline]] void fit_to_receiver(kraft::raft::Message& message);

  // ---- a broker's start, and the recovery model (broker_recovery.cpp) ----
  void open_listeners(const Host& host);
  void continue_startup(Host& host);
  void follow_unregistered(Host& host);
  void advance_recovery();
  /// A follower of this partition is in sync only when it has copied the leader's data.
  [[nodiscard]] bool has_data(const Host& host, const kraft::metadata::TopicPartition& id) const;

  // ---- log directories of brokers ----
  [[nodiscard]] bool lacks_metadata_log(const Host& host) const;
  void lose_log_dirs(Host& host);
  void lose_replicas(Host& host);
  [[nodiscard]] std::int64_t unreadable_on(NodeId broker, const kraft::metadata::Image& image) const;

  // ---- the threads of a node (threads.cpp) ----
  void arrived(Host& host, const world::Arrived& message);
  template <class Message>
  void note_arrival(Host& host, world::ThreadNumber thread, const world::Arrived& arrived, const Message& message);
  [[gnu::noinline]] void rpc_arrived(Host& host, const world::Arrived& arrived, const kraft::node::Rpc& rpc);
  [[nodiscard]] bool is_gone(const Host& host) const;
  void tell_raft(Host& host, world::ThreadNumber from, kraft::raft::Input&& input);
  void tell_main(Host& host, world::ThreadNumber from, kraft::node::Input&& input);
  void tell_loader(Host& host, kraft::node::RaftNews&& news);
  void go_on(Host& host, world::ThreadNumber thread);
  void begin_raft_step(Host& host);
  void step_raft(Host& host, kraft::raft::Input&& input);
  void step_main(Host& host, kraft::node::Input&& input);
  void step_controller(Host& host, HostedController& controller, kraft::node::Input&& input);
  void step_loader(Host& host, const kraft::node::RaftNews& news);
  [[nodiscard]] std::vector<kraft::metadata::TopicPartition> lacking(const Host& host) const;
  /// A ZooKeeper-mode broker neither leads nor fetches until a request of the controller tells it to.
  [[nodiscard]] bool awaits_metadata(NodeId broker) const;
  /// Lets the leader add the unfenced replicas to the ISRs of these partitions, except those that await metadata.
  void expand_isrs(Host& leader, world::ThreadNumber from, std::vector<kraft::metadata::TopicPartition> partitions);
  [[nodiscard]] static std::int64_t begins_to_lead(kraft::NodeId broker, const kraft::node::RaftNews& news);
  void settle_raft(Host& host);
  [[gnu::noinline]] void close_timed_out(Host& host, NodeId peer, world::Channel channel);
  void settle(Host& host, world::ThreadNumber thread);
  void perform(Host& host, kraft::raft::Persist&& persist);
  void finish_write(Host& host);
  void go_on_after_write(Host& host, kraft::raft::Persist&& done);
  [[gnu::noinline, gnu::flatten]] void send(Host& host, kraft::raft::Message&& message);
  [[gnu::noinline]] void report_unreachable(const Host& host, const Host& asked, std::string_view api);
  void request(Host& host, NodeId to, world::PayloadRef payload, world::Channel channel);
  void answer(Host& host, world::ThreadNumber thread, NodeId to, kraft::CorrelationId id, world::PayloadRef payload);
  void note_vote(const kraft::raft::Message& message);

  // ---- what people measure (observe.cpp) ----
  void observe(Host& host, const kraft::raft::Notice& notice);
  void observe(Host& host, const kraft::node::BatchCommitted& batch);
  void observe(Host& host, const kraft::node::Notice& notice);
  [[gnu::noinline]] void observe_vote(const Host& voter, NodeId candidate, const kraft::raft::VoteRequest& request);
  void observe_transition(Host& host, const kraft::raft::Transitioned& transition);
  void note_established(const kraft::raft::Transitioned& transition);
  void note_served();
  void note_voters(const Host& leader);
  /// Without a stated release, nothing depends on that feature, and results leave it out.
  [[nodiscard]] bool has_metadata_version() const;
  void note_features(NodeId controller, const kraft::metadata::Image& before, const kraft::metadata::Image& after);
  void note_commits(const kraft::node::RaftNews& news);
  void report_propagation();
  void set_active(std::optional<NodeId> controller);
  void note_leaderships(bool directory_failed = false);
  void emit(NodeId node, cluster::Fact&& fact);
  void emit_and_trace(NodeId node, cluster::Fact fact);
  void report(NodeId node, std::optional<cluster::Reason> reason);
  void report_rejection(NodeId node, const Rejection& rejection);
  void note_loss_on_disks(const Host& starting);
  void note_loss_on_leader(const Host& leader);

  // ---- clients ----
  void client_handle(const world::Happening& happening);
  void carry_out(Clients::Effects&& effects);

  // ---- the data plane ----
  void settle_data();
  /// Both metadata modes then run on the world, and sim/migration passes on what the data plane asks for.
  [[nodiscard]] bool is_migrating() const { return spec_->coordination == cluster::Coordination::kMigration; }

  std::shared_ptr<const ClusterSpec> spec_;
  Upgrades upgrades_{*spec_};
  std::uint64_t seed_;
  external::Unforkable<external::Session> engine_;  // empty if every node is native
  external::LogLevel engine_log_level_ = external::LogLevel::kOff;
  std::vector<external::LogLine> engine_log_;
  std::optional<std::string> fatal_fault_;
  std::optional<std::string> controller_fault_;
  std::optional<std::string> busy_loop_;
  std::optional<std::string> ignored_setting_;
  std::vector<external::Finding> engine_findings_;
  std::vector<ReplicaUpdate> replica_updates_;
  std::vector<ControllerStep> controller_steps_;
  std::vector<Host> hosts_;            // coordinators, then brokers, in order of id
  std::vector<std::size_t> index_of_;  // in `hosts_`, by id; SIZE_MAX where there is none
  kraft::metadata::ApplyCache applied_;
  kraft::node::RaftEffects raft_effects_;  // of the step in progress
  kraft::node::Effects effects_;
  std::vector<cluster::Observation> observations_;
  std::vector<ForMigration> for_migration_;
  std::vector<NodeId> left_;
  std::size_t touched_ = SIZE_MAX;
  std::vector<std::size_t> also_touched_;
  std::vector<VoteCast> votes_cast_;
  bool dropped_connections_ = false;
  std::vector<world::PayloadRef> sent_payloads_;  // keep alive what `sent_` points to
  std::vector<const kraft::raft::Message*> sent_;

  std::vector<NodeId> voters_;                           // of the latest leader
  std::int16_t kraft_version_ = spec_->kraft_version;  // likewise
  std::optional<NodeId> active_;
  kraft::Epoch active_epoch_{-1};
  kraft::Epoch established_epoch_{-1};
  kraft::Epoch writable_epoch_{-1};
  kraft::Epoch served_epoch_{-1};
  Leaderships leaderships_;
  PartitionEvents partition_events_;
  std::map<NodeId, data::ReplicaConfig> replica_configs_;  // a cache of the brokers' settings in spec_
  FenceChanges fence_changes_;
  cluster::Propagation propagation_;
  cluster::ReasonThrottle throttle_;
  cluster::Throttle<Rejection> rejection_throttle_;  // drops what `throttle_` would, before a Reason is built
  std::optional<Time> disk_growth_since_;

  Clients clients_;
  data::DataPlane* data_;
  PartitionsInUse in_use_;
};

}  // namespace kraftsim::kraft_host
