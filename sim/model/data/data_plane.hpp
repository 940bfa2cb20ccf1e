// DataPlane: the logs of topics and those who write and read them, as a part of a cluster of either coordination. It
// exists where the scenario has producers or consumers. Without them it only probes impaired pairs of brokers.
//
// Who coordinates tells it what each broker learns about partitions, and gets from it which ISRs their leaders want.
// Everything goes by messages through the world, on a thread of its own in each process: a paused broker answers no
// producer, and a broken switch delays a follower. Clients use a sample of the initial partitions, as many as
// the scenario says, and alike clients are one to simulate, on a host of their own: the cost grows with brokers and
// partitions, not with records.
#pragma once

#include <algorithm>
#include <cstdint>
#include <deque>
#include <map>
#include <utility>
#include <vector>

#include <boost/container/flat_map.hpp>
#include <memory>
#include <functional>

#include "core/base/boxed.hpp"
#include "core/base/check.hpp"
#include "core/base/variant.hpp"
#include "sim/model/faults/fault_process.hpp"
#include "sim/model/host/observation.hpp"
#include "sim/model/spec/spec.hpp"
#include "sim/model/spec/target.hpp"
#include "sim/model/data/consumers.hpp"
#include "sim/model/data/fetch_monitor.hpp"
#include "sim/model/data/group_coordinator.hpp"
#include "sim/model/data/ledger.hpp"
#include "sim/model/data/page_cache.hpp"
#include "sim/model/data/partitions_in_use.hpp"
#include "sim/model/data/producers.hpp"
#include "sim/model/data/replica_manager.hpp"
#include "sim/model/data/request_queues.hpp"
#include "sim/model/data/skipped_records.hpp"
#include "sim/model/data/traffic.hpp"
#include "sim/model/data/write_tracker.hpp"
#include "sim/model/world/reseed.hpp"
#include "sim/model/world/world.hpp"
#include "sim/model/data/replication_engine.hpp"

namespace kraftsim::cluster {
class ControlPlane;
class TimerPhases;
struct Operation;
}

namespace kraftsim::data {

class RecoveryModel;
struct IsrRequest;
struct RecoveryStep;

class DataPlane {
 public:
  static constexpr world::ThreadNumber kThread = 3;

  /// Says which thread its channels are for.
  static void route(world::WorldOptions& options);

  explicit DataPlane(const cluster::ClusterSpec& spec, std::uint64_t seed = 0);

  [[nodiscard]] bool exists() const { return !places_.empty(); }
  /// It may have messages and timers of its own.
  [[nodiscard]] bool is_active() const { return exists() || has_probed_ || has_engines_; }
  using Place = data::Place;
  /// Those that clients use, by index.
  [[nodiscard]] const std::vector<Place>& partitions() const { return places_; }
  [[nodiscard]] std::optional<PartitionIndex> find(const Place& place) const;
  [[nodiscard]] const ReplicaManager& replicas(NodeId broker) const { return at(broker).replicas; }
  /// The partition_leader target that a group_coordinator target stands for.
  [[nodiscard]] cluster::Target coordinator_target(const cluster::Target& group) const;

  // ---- told by who coordinates ----
  /// Adds the hosts of the clients to the world and starts them.
  void boot(world::World& world);
  void configure(NodeId broker, const cluster::ConfigValues& values);
  void started(world::World& world, NodeId node);
  /// What the crash that is about to come does to the node's disk.
  void before_crash(NodeId broker, const cluster::CrashFault& how);
  /// A broker that shuts down closes its listeners and fetchers some time before its process ends.
  void stop_serving(world::World& world, NodeId broker);
  void ended(world::World& world, NodeId node);
  void apply_phases(world::World& world, const cluster::TimerPhases& phases);
  /// The broker's replicas of these are gone for good, with the log directory that they lay in.
  void lose(world::World& world, NodeId broker, const std::vector<PartitionIndex>& partitions);
  using News = std::vector<std::pair<PartitionIndex, PartitionState>>;
  /// Thread `from` of the broker has applied metadata that say this.
  void learn(world::World& world, NodeId broker, world::ThreadNumber from, News news);
  /// See ReplicaManager::expansion_rejected.
  void expansion_rejected(world::World& world, NodeId leader, PartitionIndex partition, LeaderEpoch epoch,
                          NodeId replica);
  /// The broker has read these dynamic values of min.insync.replicas, by partition.
  void set_min_insync(world::World& world, NodeId broker, const std::vector<std::int32_t>& values);

  // ---- Kafka's replication code (data_plane_engine.cpp) ----

  /// The engine takes over the broker's partitions. Its ReplicaManager then only probes.
  void attach(NodeId broker, std::shared_ptr<ReplicationEngine> engine);
  /// The engine has received an input from another thread.
  void wake(world::World& world, NodeId broker) const;

  // ---- measurement (data_plane_writes.cpp) ----
  void measure_from(Time from) { tracker_.measure_from(from); }
  [[nodiscard]] std::vector<cluster::WriteStatistics> write_statistics(Time now) const;

  // ---- replication of all partitions (data_plane_probes.cpp), which also works without clients ----
  /// To be called whenever a link or a broker may have become impaired.
  void probe_replication(world::World& world);

  // ---- the recovery model (data_plane_recovery.cpp), which also works without clients ----
  [[nodiscard]] bool has_recovery_model() const { return static_cast<bool>(recovery_); }
  /// The operation has been submitted; a reassignment may throttle its new replicas.
  void submitted(const cluster::Operation& operation);
  /// To be called when a broker's process starts. If true, its listeners are closed, and `started` has to wait until
  /// `load_logs` was called and a RecoveryStep has named the broker.
  [[nodiscard]] bool must_load_logs(world::World& world, NodeId broker, const cluster::ConfigValues& config);
  void load_logs(world::World& world, NodeId broker, bool fetches_unregistered);
  [[nodiscard]] bool is_loading_logs(NodeId broker) const;
  /// The node's process is about to end in order. True if its next start will find a clean shutdown.
  bool close_logs(NodeId node);
  /// The recovery model requests the ISR changes of this partition.
  [[nodiscard]] bool models_catch_up(const std::string& topic, std::int32_t partition) const;
  /// Passes the cluster's observations to the recovery model, which must exist.
  void observe(std::span<const cluster::Observation> observations);
  /// On kDueRecovery.
  [[nodiscard]] RecoveryStep advance_recovery(cluster::ControlPlane& plane);

  // ---- skipped time (data_plane_suspension.cpp) ----
  [[nodiscard]] Steadiness steadiness(const world::World& world) const;
  /// The period with which a full producer buffer empties and fills. A suspension should last whole periods.
  [[nodiscard]] std::optional<Duration> cycle() const;
  [[nodiscard]] bool is_recovering() const;
  /// The writes from now on represent those of the next suspensions.
  void begin_sample(Time now);
  /// Stops the clocks of the clients and of replication. It resumes by itself when a broker's state changes.
  void suspend(cluster::ControlPlane& plane);
  /// Has no effect unless it is suspended.
  void resume(world::World& world) {
    if (is_suspended()) end_suspension(world);
  }
  [[nodiscard]] bool is_suspended() const { return suspended_at_ != kraft::kNever; }
  /// The facts that the end of the present suspension will add.
  [[nodiscard]] std::vector<cluster::RecordsFailed> failed_while_suspended(Time now) const;
  [[nodiscard]] Duration skipped(Time now) const { return skipped_ + (now - std::min(now, suspended_at_)); }

  /// Deals with what is its own affair; false: this is not.
  bool handle(cluster::ControlPlane& plane, const world::Happening& happening);

  struct WantedIsr {
    NodeId leader;
    PartitionIndex partition;
    std::vector<NodeId> isr;
    std::vector<NodeId> joined{};  // who is new in it
    std::vector<NodeId> left{};    // who is no longer
    LeaderEpoch leader_epoch{-1};
  };
  [[nodiscard]] std::vector<WantedIsr> take_isrs() { return std::exchange(isrs_, {}); }
  [[nodiscard]] std::vector<cluster::Fact> take_facts() { return std::exchange(facts_, {}); }
  /// The timeouts and rejections that brokers encountered as leaders or followers, by broker.
  [[nodiscard]] std::vector<std::pair<NodeId, cluster::Reason>> take_reasons() { return std::exchange(reasons_, {}); }
  void reseed(const engine::Reseed& reseed);

 private:
  /// Repeated appends to a slow disk, which only measure.
  struct AppendProbe {
    Time due = kraft::kNever;               // its next begins, or the one in progress ends
    std::optional<Duration> in_progress{};  // the time that it takes
    Duration last{};                        // that of the latest one that has ended
  };
  struct Broker {
    ReplicaManager replicas;
    GroupCoordinator coordinator;
    RequestQueues requests;
    FetchMonitor monitor;
    PageCache page_cache;
    AppendProbe append_probe{};
    bool has_stopped = false;  // see stop_serving
    std::deque<News> inbox{};  // what the thread has not come to yet
    cluster::CrashFault next_crash{};
    std::shared_ptr<ReplicationEngine> engine{};

    [[nodiscard]] const PartitionLog& log(PartitionIndex partition) const {
      return engine ? engine->replica(partition).log : replicas.log(partition);
    }
    [[nodiscard]] const PartitionState& state(PartitionIndex partition) const {
      return engine ? engine->replica(partition).state : replicas.state(partition);
    }
    [[nodiscard]] Time fetched_at(PartitionIndex partition) const {
      return engine ? engine->replica(partition).fetched_at : replicas.fetched_at(partition);
    }

    [[nodiscard]] Time wake_at() const {
      return std::min({replicas.wake_at(), coordinator.wake_at(), requests.wake_at(), monitor.wake_at(),
                       append_probe.due, engine ? engine->wake_at() : kraft::kNever});
    }
  };
  using Client = kraft::Variant<Producers, Consumers>;

  /// Brokers have consecutive ids.
  [[nodiscard]] std::size_t position_of(NodeId broker) const {
    const auto position = static_cast<std::size_t>(broker.value() - cluster::kFirstBroker);
    ENSURE_LT(position, brokers_.size());
    return position;
  }
  [[nodiscard]] Broker& at(NodeId broker) { return brokers_.nth(position_of(broker))->second; }
  [[nodiscard]] const Broker& at(NodeId broker) const { return brokers_.nth(position_of(broker))->second; }
  [[nodiscard]] static Time clock_of(const world::World& world, NodeId broker) {
    return world.local_now({broker, kThread});
  }
  /// The clock of the clients and of the write tracker.
  [[nodiscard]] Time client_time(Time now) const { return now - skipped(now); }
  /// How far the broker's page cache can have been written back, by that clock.
  [[nodiscard]] Time writeback_time(const world::World& world, NodeId broker) const {
    return world.disk(broker).last_working(world.now()) - skipped(world.now());
  }
  /// Converts the time in a client's fact to the world's.
  void to_world_time(cluster::Fact& fact) const;
  [[nodiscard]] std::vector<world::ThreadOf> threads() const;
  /// Those of the present suspension.
  [[nodiscard]] std::vector<WriteTracker::SkippedWrites> skipped_writes(Time now) const;
  void end_suspension(world::World& world);
  /// The log of the partition's latest leader, which must have had one.
  [[nodiscard]] const PartitionLog& leader_log(PartitionIndex partition) const;
  void attach_for_groups(PartitionIndex partition, std::int64_t records);
  void count_skipped_rereads(std::int32_t client, const ClientEffects& fx);
  void add_recovery_model(const cluster::ClusterSpec& spec);
  void apply(world::World& world, NodeId broker, const News& news);
  void carry_out(world::World& world, NodeId broker, ReplicaManager::Effects&& fx);
  /// Runs one step of the broker's engine, unless its process has ended.
  void step_engine(world::World& world, NodeId broker,
                   const std::function<void(ReplicationEngine&, Time, ReplicationEngine::Effects&)>& step);
  void finish_produce(world::World& world, NodeId broker, const RequestQueues::Request& request,
                      const ReplicaManager::Effects& fx);
  void track_replication(const world::World& world, NodeId broker, const std::vector<PartitionIndex>& advanced);
  [[nodiscard]] GroupCoordinator::Context coordinator_context(world::World& world, NodeId broker,
                                                              ReplicaManager::Effects& fx);
  void arrived_at_broker(cluster::ControlPlane& plane, const world::Arrived& arrived);
  /// Handles the message, or else sets the timer for the end of its service time.
  void serve(cluster::ControlPlane& plane, NodeId node, const RequestQueues::Request& request);
  void broker_timer(cluster::ControlPlane& plane, NodeId node);
  /// Runs one step of the clients on this host.
  template <class Act> void at_client(world::World& world, NodeId host, Act act);
  void partition_created(world::World& world, PartitionIndex partition);
  [[nodiscard]] bool is_serving(const world::World& world, NodeId broker) const;
  [[nodiscard]] bool may_delay_replication(const world::World& world, NodeId one, NodeId other) const;
  void begin_probe(world::World& world, NodeId follower, NodeId leader);
  void end_probe_if_healthy(const world::World& world, NodeId follower, NodeId leader);
  /// The channel whose fetches stand for all partitions of the pair: that of Kafka's own fetcher, if there is one.
  [[nodiscard]] world::Channel monitored_channel(NodeId follower, NodeId leader) const;
  [[nodiscard]] bool holds_monitored_fetch(NodeId follower, NodeId leader) const;
  void probe_arrived(const world::World& world, const Caller& follower, NodeId leader);
  void probe_answered(const world::World& world, const Caller& follower, NodeId leader);
  void probe_append(const world::World& world, NodeId leader);
  void update_behind(world::World* world);
  void measure_follower_reads(const world::World& world, NodeId broker, FetchResponse& response) const;
  [[nodiscard]] bool is_latest_leader(NodeId broker, PartitionIndex partition) const;
  /// The client's next Metadata request can name another leader, depending on the broker that it asks.
  [[nodiscard]] bool may_learn_leader(const world::World& world, NodeId host, const ClientMetadata& metadata) const;
  void track_appends(NodeId broker, const Message& request, const ReplicaManager::Effects& fx);
  void confirm_appends(world::World& world, const Message& request, const ReplicaManager::Effects& fx);
  /// Counts the records that the new leader of a partition lacks.
  void count_losses(const world::World& world, NodeId broker, PartitionIndex partition, const Leadership& previous);
  void lost(const Ledger::Lost& lost, PartitionIndex partition, bool read, std::optional<NodeId> returned_leader = {});

  std::vector<Place> places_;
  boost::container::flat_map<NodeId, Broker> brokers_;
  std::vector<Client> clients_;
  std::vector<world::ConnectionLimits> limits_;  // by client
  bool have_clients_begun_ = false;              // they wait for the first partition to exist
  bool has_probed_ = false;
  bool has_engines_ = false;
  bool has_follower_reads_ = false;
  GroupSpecs groups_;
  std::map<std::string, std::string> offsets_partitions_;  // "TOPIC-INDEX", by the name of the clients entry
  GroupStore group_store_;
  Traffic traffic_;
  WriteTracker tracker_;
  Ledger acknowledged_;
  Ledger read_;
  Time sampled_since_{};
  Time suspended_at_ = kraft::kNever;
  Duration skipped_{};                         // by the suspensions that have ended
  std::map<Time, Duration> skipped_by_;  // that sum after each of them, by the clients' time from which it applies
  std::map<std::int32_t, SkippedRecords> skipped_reads_;  // by group; it has read the records that they are attached to
  std::vector<std::int32_t> running_when_suspended_;  // clients
  std::vector<NodeId> listed_when_suspended_;  // in a Metadata response; empty if the brokers disagreed
  bool disks_forgot_ = false;
  std::vector<Leadership> latest_;  // of each partition: the leader in its latest epoch
  std::vector<WantedIsr> isrs_;
  kraft::Boxed<RecoveryModel> recovery_;
  std::vector<std::int32_t> modelled_;       // by partition: its number in the recovery model, which may lack the last
  std::vector<std::vector<NodeId>> behind_;  // for each of these, as the brokers were last told
  std::vector<cluster::Fact> facts_;
  std::vector<std::pair<NodeId, cluster::Reason>> reasons_;
};

}  // namespace kraftsim::data
