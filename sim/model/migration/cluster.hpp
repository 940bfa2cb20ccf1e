// MigrationCluster: a Kafka cluster on its way from ZooKeeper to KRaft (KIP-866), on one world: the ZooKeeper ensemble,
// the KRaft controllers, and brokers that are restarted from one to the other.
//
// It is made of a ZookeeperCluster and a KraftCluster, which share the world and the data plane; of a migration
// driver on each controller; and of an operator, who follows the plan. Each process has its KRaft threads below and
// those that speak with ZooKeeper above, and a channel of its own for these. Here is only what joins the two: who is
// told of what, who is in command, whom clients ask.
#pragma once

#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "sim/model/host/control_plane.hpp"
#include "sim/model/host/timer_phases.hpp"
#include "sim/model/data/data_plane.hpp"
#include "sim/model/kraft/kraft_cluster.hpp"
#include "sim/model/migration/driver_host.hpp"
#include "sim/model/migration/names.hpp"
#include "sim/model/migration/operator.hpp"
#include "sim/model/zookeeper/cluster.hpp"

namespace kraftsim::migration {

/// How a broker runs.
enum class Mode : std::uint8_t {
  kZookeeper,
  kMigrating,  // with ZooKeeper, and registered with KRaft's controllers
  kKraft,
};

class MigrationCluster final : public cluster::ControlPlane {
 public:
  /// Adds its nodes to the world.
  MigrationCluster(const cluster::ClusterSpec& spec, std::uint64_t seed, world::World& world, data::DataPlane& data);
  /// Assigns its channels to the threads that serve them.
  static void route(world::WorldOptions& options);

  /// A copy must be given the copies of the world and the data plane.
  void attach(world::World& world, data::DataPlane& data);
  void boot() override;
  void handle(const world::Happening& happening) override;
  void submit(const cluster::Operation& operation) override;
  [[nodiscard]] std::vector<NodeId> resolve(const cluster::Target& target, kraft::Rng& rng) const override;
  [[nodiscard]] std::span<const cluster::DataClients> data_clients() const override {
    return spec_->workload.data_clients;
  }
  void stop_cleanly(NodeId node) override;
  void before_crash(NodeId node, const cluster::CrashFault& how) override;
  void disk_failed(NodeId node) override { zookeeper_.disk_failed(node); }
  void measure_disk_growth() override { kraft_.measure_disk_growth(); }
  [[nodiscard]] std::vector<cluster::DiskUsage> disk_usage() const override { return kraft_.disk_usage(); }
  [[nodiscard]] std::vector<Time> unpropagated() const override {
    return kraft_commands_ ? kraft_.unpropagated() : zookeeper_.unpropagated();
  }
  [[nodiscard]] Progress progress() const override;
  [[nodiscard]] cluster::StartupPhase startup_phase(NodeId node) const override;
  [[nodiscard]] std::vector<NodeState> node_states(Counts detail) const override;
  void visit_partitions(const cluster::PartitionVisitor& visitor) const override;
  [[nodiscard]] cluster::Membership membership() const override;
  void configure(NodeId node, const cluster::ConfigValues& settings) override;
  [[nodiscard]] cluster::ClusterMetadata metadata_at(NodeId broker) const override;
  [[nodiscard]] bool administers() const override { return kraft_commands_ && active_; }
  [[nodiscard]] bool ready() const override { return zookeeper_.ready(); }
  void begin_warm_up(Duration length) override { operator_.postpone(length); }
  /// Moves the selected periodic timers of the running processes and of the admin clients.
  void apply_phases(cluster::TimerPhases& phases);
  /// Processes that the operator restarts get further phases from these.
  void keep_phases(const cluster::TimerPhases& phases) { phases_ = phases; }
  void reseed(const engine::Reseed& reseed);
  void take_observations(std::vector<cluster::Observation>& out) override;
  [[nodiscard]] std::vector<std::string> describe() const override;

  // ---- for the operator ----
  [[nodiscard]] const cluster::ClusterSpec& spec() const { return *spec_; }
  /// Its next process runs so.
  void set_mode(NodeId broker, Mode mode) { next_modes_[broker] = mode; }
  [[nodiscard]] Mode mode(NodeId broker) const { return modes_.at(broker); }
  /// It has taken its place: registered, and told of its partitions.
  [[nodiscard]] bool serves(NodeId broker) const;
  [[nodiscard]] bool all_in_sync() const;
  /// Everything is in both, and what changes is written to both.
  [[nodiscard]] bool writes_to_both() const;
  /// The metadata of the last KRaft controller that ZooKeeper lacks, and that a rollback loses.
  [[nodiscard]] cluster::MetadataLost only_in_kraft() const;
  [[nodiscard]] bool has_rolled_back_behind() const { return rolled_back_behind_; }
  /// The controllers, which are down, are formatted: what starts next is a new quorum.
  void format_controllers();
  [[nodiscard]] int quorums() const { return quorums_; }  // there have been, one after another
  /// By hand, with zookeeper-shell, as the plan of a roll-back says; `has_deleted` tells when that is done.
  void delete_controller();
  [[nodiscard]] bool has_deleted() const { return !shell_asks_; }
  void say(cluster::OperatorActed act);
  /// The operator has restarted processes, and now waits. A plan states the times of its restarts more precisely than a
  /// real one is carried out, so their short timers get random phases again.
  void randomise_restarted_timers();

  // ---- for invariants and tests ----
  [[nodiscard]] const kraft_host::KraftCluster& kraft_part() const { return kraft_; }
  [[nodiscard]] const zookeeper::ZookeeperCluster& zookeeper_part() const { return zookeeper_; }
  [[nodiscard]] const Names& known_names() const { return names_; }
  [[nodiscard]] const std::map<NodeId, DriverHost>& migration_drivers() const { return drivers_; }
  /// What drivers noticed in the last event.
  [[nodiscard]] const std::vector<std::pair<NodeId, kraft::node::MigrationNotice>>& noticed() const { return noticed_; }

 private:
  void start(const world::Happening& happening, NodeId node);
  void start_kraft_halves();
  void end(const world::Happening& happening, NodeId node);
  void above(const world::Happening& happening, NodeId node);
  void settle();
  void advance_recovery();
  /// The broker sends its ISR changes to a KRaft controller.
  [[nodiscard]] bool obeys_kraft(NodeId broker) const {
    return modes_.at(broker) == Mode::kKraft || zookeeper_.broker(broker).obeys_kraft();
  }
  void report_data();
  void hear(NodeId controller, kraft::node::MigrationInput&& input);
  void apply(NodeId controller, DriverHost::Output&& out);
  void note(NodeId controller, const kraft::node::MigrationNotice& notice);
  void at_shell(const world::Happening& happening);
  void settle_shell(zookeeper::Effects& fx);
  [[nodiscard]] bool kraft_is_named() const;  // by /controller
  void look_who_commands();
  [[nodiscard]] MoveCounts move_counts(NodeId controller) const;
  void report_rollback();
  void pass_on_operations();
  void send_on(const cluster::Operation& operation);
  void sort_observations();
  void observe(NodeId node, cluster::Fact fact);
  [[nodiscard]] kraft::Ref<kraft::metadata::Image> latest_image() const;  // nullptr: no KRaft controller is active

  std::shared_ptr<const cluster::ClusterSpec> spec_;
  data::DataPlane* data_;
  kraft_host::KraftCluster kraft_;
  zookeeper::ZookeeperCluster zookeeper_;
  Names names_;
  std::map<NodeId, DriverHost> drivers_;
  std::map<NodeId, std::deque<kraft::node::MigrationInput>> inboxes_;  // of drivers that are busy
  std::map<NodeId, Mode> modes_;       // of brokers, as they run or did last
  std::map<NodeId, Mode> next_modes_;  // as they start next
  std::set<NodeId> first_zookeeper_;   // processes whose KRaft half waits until ZooKeeper has answered
  std::map<NodeId, Time> timers_;      // of drivers and the shell, as the world has them
  Session shell_;                      // of the operator
  bool shell_asks_ = false;
  Operator operator_;
  std::optional<cluster::TimerPhases> phases_;  // the last ones that were applied; none if the phase is fixed
  std::optional<NodeId> active_;       // the controller that clients are served by
  std::optional<NodeId> zookeepers_;   // the one of ZooKeeper's side that says that it is
  bool kraft_commands_ = false;        // kraft_is_named(), as it was after the last event
  bool brokers_know_ = false;          // that it does: some broker
  bool has_ended_ = false;             // the move
  // Each side counts epochs of its own. In what is told, those of who takes over go on from the other's.
  std::int64_t kraft_epoch_ = 0;      // of its last election
  std::int64_t zookeeper_epoch_ = 0;  // of its last election
  std::int64_t told_epoch_ = 0;       // of the last election that was told
  std::int64_t epochs_before_ = 0;    // are added to those of who is in command
  std::int64_t behind_ = 0;            // ZooKeeper, in records
  kraft::Ref<kraft::metadata::Image> last_image_;  // of KRaft's controllers, while both were written to
  std::optional<kraft::Offset> unwritten_change_;  // the last change of settings or topic names, until ZooKeeper has it
  bool rolled_back_behind_ = false;  // ZooKeeper took over although it had missed records
  int quorums_ = 1;
  std::map<std::uint64_t, std::pair<cluster::Operation, Time>> asked_;  // by clients, not answered yet; and when
  std::set<std::string> unwanted_;  // topics that clients have asked to delete
  std::vector<cluster::Observation> observations_;
  std::vector<cluster::Observation> heard_;  // from a part, in the event under way
  std::vector<std::pair<NodeId, kraft::node::MigrationNotice>> noticed_;
};

}  // namespace kraftsim::migration
