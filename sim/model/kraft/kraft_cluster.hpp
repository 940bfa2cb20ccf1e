// KraftCluster: controllers and brokers of core/node, hosted on a World; one implementation of the ControlPlane port.
//
// A host does for a node what raft/step.hpp and node/step.hpp ask of it and nothing else: it hands over what arrived,
// charges the thread for it, performs the writes, keeps back what must wait for them, sends the rest, carries what one
// thread has for another, arms the timers. What the node notices becomes observations. The node code does not know that
// it is simulated, and nothing here decides anything for it.
//
// Nodes holds the hosts. The parts that work on it have one job each: QuorumObserver, Releases, Installer, DiskCapacity
// and ExternalEngine. Checkers look in through `hosts()` and `last_event()`.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "core/metadata/apply_cache.hpp"
#include "core/node/migration_driver.hpp"
#include "sim/model/host/control_plane.hpp"
#include "sim/model/data/data_plane.hpp"
#include "sim/model/kraft/clients.hpp"
#include "sim/model/kraft/disk_capacity.hpp"
#include "sim/model/kraft/external_engine.hpp"
#include "sim/model/kraft/installer.hpp"
#include "sim/model/kraft/last_event.hpp"
#include "sim/model/kraft/led_counts_cache.hpp"
#include "sim/model/kraft/nodes.hpp"
#include "sim/model/kraft/partition_feed.hpp"
#include "sim/model/kraft/quorum_observer.hpp"
#include "sim/model/kraft/releases.hpp"

namespace kraftsim::kraft_host {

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
  void attach(world::World& world, data::DataPlane& data);
  void boot() override;
  void handle(const world::Happening& happening) override;
  void submit(const cluster::Operation& operation) override;
  [[nodiscard]] std::vector<NodeId> resolve(const cluster::Target& target, kraft::Rng& rng) const override;
  [[nodiscard]] std::span<const cluster::DataClients> data_clients() const override {
    return spec().workload.data_clients;
  }
  void stop_cleanly(NodeId node) override;
  [[nodiscard]] bool reads_wall_clock() const override { return true; }
  [[nodiscard]] bool keeps_disk_contents() const override { return true; }
  void before_crash(NodeId node, const cluster::CrashFault& how) override;
  void lie_about_fsync(NodeId node, bool lying) override;
  bool damage_disk(NodeId node, cluster::DamageFault& fault, kraft::Rng& rng) override;
  bool fail_log_dir(NodeId node, std::int32_t number) override;
  [[nodiscard]] std::vector<cluster::File> log_dir(NodeId node) const override;
  void measure_disk_growth() override { disks_.measure_growth(); }
  [[nodiscard]] std::vector<cluster::DiskUsage> disk_usage() const override { return disks_.usage(); }
  [[nodiscard]] std::vector<Time> unpropagated() const override { return observer_.unpropagated(); }
  [[nodiscard]] std::vector<NodeId> forgetful() const override;
  [[nodiscard]] std::vector<NodeId> misled() const override;
  [[nodiscard]] bool has_unsynced_writes(NodeId id) const override;
  [[nodiscard]] Progress progress() const override;
  [[nodiscard]] cluster::StartupPhase startup_phase(NodeId node) const override;
  [[nodiscard]] std::vector<NodeState> node_states(Counts detail) const override;
  void visit_partitions(const cluster::PartitionVisitor& visitor) const override {
    observer_.visit_partitions(visitor);
  }
  [[nodiscard]] cluster::Membership membership() const override { return observer_.membership(); }
  [[nodiscard]] cluster::ClusterMetadata metadata_at(NodeId broker) const override;
  void configure(NodeId id, const cluster::ConfigValues& settings) override { installer_.configure(id, settings); }
  void reinstall(NodeId id, const cluster::NodeChange& change) override;
  void give_up_quorum_changes() override;
  [[nodiscard]] bool ready() const override;
  /// Moves the selected periodic timers of the running processes and of the admin clients.
  void apply_phases(cluster::TimerPhases& phases);
  void reseed(const engine::Reseed& reseed);
  void take_observations(std::vector<cluster::Observation>& out) override { nodes_.take_observations(out); }
  [[nodiscard]] std::vector<std::string> describe() const override;

  // ---- for a larger cluster, of which this is a part ----
  /// Of a broker that is about to start: it runs with ZooKeeper as well, or no longer.
  void run_beside_zookeeper(NodeId broker, bool beside) { nodes_.find(broker)->beside_zookeeper = beside; }
  /// Gives a controller that is down an empty disk: kafka-storage format.
  void format(NodeId controller);
  /// Of a process that speaks with ZooKeeper first: the KRaft half of it begins.
  void start(NodeId node);
  /// The broker's process has ended, or is about to, by the will of its other half.
  void end(NodeId broker);
  /// That broker, which runs beside ZooKeeper, was told of its partitions by a controller of KRaft's or of ZooKeeper's
  /// last, and asks the same for ISRs.
  void told_by(NodeId broker, bool kraft) { nodes_.find(broker)->process.obeys_kraft = kraft; }
  /// Whether its metadata, and not ZooKeeper's, decide the classes of partitions.
  void own_partitions(bool owns);
  /// For that controller, from its migration driver.
  void migrate(NodeId controller, world::ThreadNumber from, kraft::node::Migrate&& records);
  void want_isrs(NodeId leader, const std::vector<data::DataPlane::WantedIsr>& wanted);
  /// Acts on a data::RecoveryStep.
  void logs_loaded(NodeId broker);
  void forget_last_event();
  /// What controllers have for their migration drivers since the last call.
  struct ForMigration {
    NodeId controller;
    kraft::Variant<kraft::node::MigrationNews, kraft::node::Migrated> what;
  };
  [[nodiscard]] std::vector<ForMigration> take_for_migration() { return std::exchange(for_migration_, {}); }
  /// Brokers beside ZooKeeper that have let go of their partitions, and whose process may end.
  [[nodiscard]] std::vector<NodeId> take_left() { return std::exchange(left_, {}); }
  [[nodiscard]] std::optional<NodeId> active_controller() const { return observer_.active_controller(); }
  /// Who waits for this operation's answer waits no longer.
  void forget(std::uint64_t operation) { clients_.forget(operation); }

  void set_clocks() { nodes_.set_clocks(); }

  // ---- for checkers ----
  [[nodiscard]] const Nodes& nodes() const { return nodes_; }
  [[nodiscard]] const std::vector<Host>& hosts() const { return nodes_.hosts(); }
  [[nodiscard]] const ClusterSpec& spec() const { return nodes_.spec(); }
  [[nodiscard]] const LastEvent& last_event() const { return last_event_; }
  [[nodiscard]] const Releases& releases() const { return releases_; }
  [[nodiscard]] const Installer& installer() const { return installer_; }
  [[nodiscard]] const ExternalEngine& engine() const { return engine_; }
  [[nodiscard]] ExternalEngine& engine() { return engine_; }
  /// False if the node's disk lacks something or holds something damaged: its next process may end at once.
  [[nodiscard]] bool disk_is_sound(const Host& host) const {
    return !host.disk.is_damaged() && !nodes_.lacks_metadata_log(host) && !disks_.is_full(host);
  }

 private:
  static constexpr std::uint32_t kDueShutdown = cluster::kFirstCoordinationDue;
  static constexpr std::uint32_t kDueExit = cluster::kFirstCoordinationDue + 1;
  static constexpr std::uint32_t kDueLogDirFailure = cluster::kFirstCoordinationDue + 2;

  void dispatch(const world::Happening& happening);
  void on_connection_lost(Host& host, const world::ConnectionLost& lost);
  void on_crashed(Host& host, Time at);
  void on_due(const world::Due& due);
  void start_process(Host& host);
  void end_process(Host& host);
  void ask_to_stop(const Host& host, kraft::Duration delay);
  void leave(Host& host);
  [[nodiscard]] static std::uint64_t name_of_process(const Host& host);
  void shut_down(Host& host);

  // ---- Kafka's own code (external_nodes.cpp) ----
  void lose_external_connection(Host& host, external::Connection connection);
  [[nodiscard]] bool settle_incidents(Host& host);
  void attach_kafka_replicas();
  /// False if that has halted the process.
  [[nodiscard]] bool close_kafka_replicas(Host& host);
  void settle_kafka_replicas();
  /// Sends generated requests to the brokers, and returns one for the controller unless no controller runs.
  [[nodiscard]] std::optional<kraft::node::Body> generate_from_schemas(std::uint64_t seed);

  // ---- a broker's start, and the recovery model (broker_recovery.cpp) ----
  void open_listeners(const Host& host);
  void continue_startup(Host& host);
  void follow_unregistered(Host& host);
  void advance_recovery();

  // ---- log directories of brokers ----
  void lose_log_dirs(Host& host);
  void lose_replicas(Host& host);

  // ---- the threads of a node (threads.cpp) ----
  /// True if the request was refused before it reached the replica.
  [[nodiscard]] bool refuses(Host& host, const kraft::raft::Message& request);
  void arrived(Host& host, const world::Arrived& message);
  template <class Message>
  void note_arrival(Host& host, world::ThreadNumber thread, const world::Arrived& arrived, const Message& message);
  [[gnu::noinline]] void rpc_arrived(Host& host, const world::Arrived& arrived, const kraft::node::Rpc& rpc);
  void tell_raft(Host& host, world::ThreadNumber from, kraft::raft::Input&& input);
  void tell_main(Host& host, world::ThreadNumber from, kraft::node::Input&& input);
  void tell_loader(Host& host, kraft::node::RaftNews&& news);
  void go_on(Host& host, world::ThreadNumber thread);
  void begin_raft_step(Host& host);
  void step_raft(Host& host, kraft::raft::Input&& input);
  void step_main(Host& host, kraft::node::Input&& input);
  void step_controller(Host& host, HostedController& controller, kraft::node::Input&& input);
  void step_loader(Host& host, const kraft::node::RaftNews& news);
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

  // ---- clients ----
  void client_handle(const world::Happening& happening);
  void create_initial_topics();
  void carry_out(Clients::Effects&& effects);

  // ---- the data plane ----
  /// A starting broker's replicas take up these roles.
  void take_up_roles(Host& host, world::ThreadNumber from, data::News roles);
  void settle_data();

  Nodes nodes_;
  QuorumObserver observer_{nodes_};
  Releases releases_{nodes_};
  Installer installer_{nodes_, releases_};
  DiskCapacity disks_{nodes_};
  ExternalEngine engine_;
  LastEvent last_event_;
  kraft::metadata::ApplyCache applied_;
  kraft::node::RaftEffects raft_effects_;  // of the step in progress
  kraft::node::Effects effects_;
  std::vector<ForMigration> for_migration_;
  std::vector<NodeId> left_;
  Clients clients_;
  data::DataPlane* data_;
  PartitionFeed feed_;
  mutable LedCountsCache led_counts_;
};

}  // namespace kraftsim::kraft_host
