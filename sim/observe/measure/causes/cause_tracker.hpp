// CauseTracker: adds a run's effects to the table of episodes, with their causes, while they act.
//
// A fault sets a state, and the world reports when that state obstructs something. An expired timeout takes the causes
// that obstructed its path, and an election, fencing or ISR change inherits them from its timeout. A fault that
// obstructed nothing is never a cause, however close in time it is.
#pragma once

#include <map>
#include <optional>
#include <vector>

#include "sim/model/faults/fault.hpp"
#include "sim/model/host/observation.hpp"
#include "sim/model/world/obstruction.hpp"
#include "sim/observe/measure/causes/obstruction_log.hpp"
#include "sim/observe/measure/causes/payloads.hpp"
#include "sim/observe/measure/command.hpp"
#include "sim/observe/measure/supervisor_event.hpp"
#include "sim/observe/measure/waves.hpp"

namespace kraftsim::measure {

class CauseTracker {
 public:
  explicit CauseTracker(const cluster::ClusterSpec& spec);

  // ---- faults and processes (fault_causes.cpp) ----
  /// Faults are numbered in the order of these calls.
  void fault_started(const cluster::Injected& fault, Time at);
  void fault_ended(std::size_t fault, Time at);
  /// The links of a flaky fault are cut or healed.
  void fault_toggled(std::size_t fault, bool is_cut);
  void link_changed(cluster::DirectedLink link, bool is_cut, Time at);
  void obstructed(const world::Obstruction& obstruction);
  /// To be called before the obstruction that it causes.
  void name_failed(const world::NameFailure& failure);
  /// Ends the node's controlled shutdown, if one is in progress.
  void killed_while_stopping(NodeId node, Time at);
  /// It was asked to shut down, and has neither been killed nor started again.
  [[nodiscard]] bool is_stopping(NodeId node);
  void process(NodeId node, ProcessState before, ProcessState state, Time at);
  void supervised(const SupervisorEvent& event);
  void on(NodeId node, Time at, const cluster::OperatorActed& acted);
  void on(NodeId node, Time at, const cluster::DamageRead& damage);
  void on(NodeId node, Time at, const cluster::DiskFilled& filled);
  void on(NodeId node, Time at, const cluster::UpgradeObserved& upgrade);
  void on(NodeId node, Time at, const cluster::Reason& reason);

  // ---- controllers and ZooKeeper servers (quorum_causes.cpp) ----
  /// To be called after every change of `command`.
  void command_changed(const Command& command, Time at);
  /// The first election is attributed to the latest fault.
  void cold_start();
  void voter_removed(NodeId voter, EpisodeId request);
  void on(NodeId node, Time at, const cluster::PhaseReached& reached);
  void on(NodeId node, Time at, const cluster::RoleChanged& changed);
  void on(NodeId node, Time at, const cluster::ActiveControllerChanged& changed);
  void on(NodeId node, Time at, const cluster::EnsemblePhase& reached);
  void on(NodeId node, Time at, const cluster::SessionsExpired& expired);
  void on(NodeId node, Time at, const cluster::GaveUp& gave_up);
  void on(NodeId node, Time at, const cluster::MetadataLost& lost);
  /// Why the controller is being replaced now.
  [[nodiscard]] Causes behind_election(Time at) const;

  // ---- brokers and partitions (broker_causes.cpp) ----
  void serves(NodeId broker, bool serves, Time at);
  void on(NodeId node, Time at, const cluster::BrokerFenceChanged& changed);
  void on(NodeId /*node*/, Time /*at*/, const cluster::TopicsCounted& counted) { topics_ = counted; }
  void on(NodeId node, Time at, const cluster::IsrChanged& changed);
  void on(NodeId node, Time at, const cluster::LeadersElected& elected);
  void on(NodeId node, Time at, const cluster::PartitionsLed& led);
  void on(NodeId node, Time at, const cluster::LeaderlessPartitions& partitions);
  void on(NodeId node, Time at, const cluster::PartitionLed& led);
  void on(NodeId node, Time at, const cluster::RecordsLost& lost);
  void on(NodeId node, Time at, const cluster::LogLoading& loading);
  void on(NodeId node, Time at, const cluster::CatchUp& catch_up);
  void on(NodeId node, Time at, const cluster::DiskOverloaded& disk);
  void on(NodeId node, Time at, const cluster::AppendsBlocked& appends);

  // ---- the path of each kind of wait (wait_causes.cpp) ----
  [[nodiscard]] Causes behind_partition_outage(const Wave& wave) const;
  [[nodiscard]] Causes behind_acks_all_outage(const Wave& wave) const;
  /// The causes that the stalls of one leader's partitions share, by that leader and the interval. They are valid only
  /// while the tracker does not change.
  struct SharedCauses {
    using Known = std::map<std::tuple<NodeId, Time, Time>, Causes>;
    Known of_request{};
    Known of_controller{};
  };
  [[nodiscard]] Causes behind_client_stall(const PartitionWait& wait, const cluster::DataClients& clients, NodeId host,
                                           SharedCauses& shared) const;
  /// Of a partition that clients use: the broker that had last begun to lead it.
  [[nodiscard]] std::optional<NodeId> leader_at(std::int32_t partition, Time at) const;
  [[nodiscard]] Causes behind_metadata_operations(Time from, Time to) const;
  /// A broker waited for the controller or ZooKeeper, or the other way round.
  [[nodiscard]] Causes behind_session(NodeId broker, Time from, Time to) const;
  /// A controller or ZooKeeper server waited for one of its peers, or for a majority.
  [[nodiscard]] Causes behind_quorum(NodeId voter, std::optional<NodeId> peer, Time from, Time to) const;
  /// Something waited for these nodes to be healthy; without nodes, for an active controller.
  [[nodiscard]] Causes behind_nodes(const std::vector<NodeId>& nodes, Time from, Time to) const;

  [[nodiscard]] const Episodes& episodes() const { return episodes_; }
  [[nodiscard]] Episodes& episodes() { return episodes_; }
  [[nodiscard]] const ObstructionLog& obstructions() const { return log_; }
  [[nodiscard]] EpisodeId of_fault(std::size_t fault) const { return faults_[fault].id; }

 private:
  struct FaultState {
    EpisodeId id = 0;
    world::Mechanism sets{};
    std::vector<NodeId> nodes{};
    std::vector<cluster::DirectedLink> cuts{};
    std::vector<cluster::DirectedLink> damaged{};
    Duration clock_step{};
    bool is_brief = false;  // it is over within kNoticed, and leaves its processes running
  };
  struct Timeout {
    Time at = kraft::kNever;
    Duration length{};
    std::optional<NodeId> peer{};
  };
  struct NodeState {
    std::optional<NodeId> partner{};                // in the same process
    std::map<world::Mechanism, Causes> faults{};    // in effect, the oldest first
    std::optional<EpisodeId> ending{};              // what has signalled or killed the process
    EpisodeId last_exit = Episodes::kBackground;    // or what ended the process
    EpisodeId power_loss = Episodes::kBackground;   // the latest
    EpisodeId new_address = Episodes::kBackground;  // the restart that gave it its address
    EpisodeId dns_failure = Episodes::kBackground;  // the latest that failed a lookup
    Causes fatal{};                                 // errors of which this process may exit
    std::vector<cluster::Reason> exit_reasons{};    // that this process has reported
    Causes lost_writes{};                           // faults that damaged or erased its disk or page cache
    Causes reconfigured{};                          // the latest restart with other settings or files
    // ---- of a voter ----
    Timeout timeout{};
    Causes leaderless{};  // why it has not had a leader since it last had one
    // ---- of a broker ----
    std::optional<Causes> session_expiry{};  // until it is unfenced
    Causes lag{};                            // of its latest replica.lag.time.max.ms, until it rejoins
    std::int64_t out_of_sync = 0;            // replicas
    bool serves = true;
    bool holds_offline = false;  // it is the last in-sync replica of partitions without a leader
    cluster::PartitionsLed led{};
    std::optional<EpisodeId> outage{};              // partitions wait for it
    std::vector<cluster::Reason> expiry_reasons{};  // of `session_expiry`
    std::vector<cluster::Reason> lag_reasons{};     // of `lag`
  };
  struct Leadership {
    Time from{};
    cluster::PartitionLed led{};
    std::vector<Time> under_min_isr{};  // when clients were told so
  };

  EpisodeId record(Kind kind, NodeId node, Time at, Causes causes, std::any payload = {});
  [[nodiscard]] EpisodeId resolve(const world::Obstruction& obstruction);
  void set_state(const FaultState& fault, const cluster::FaultAction& action, NodeId node, Time at);
  void step_clock(NodeId node, EpisodeId fault, Duration step, Time at);
  void signal(NodeId node, EpisodeId cause, Time at, bool is_graceful);
  void exited(NodeId node, Time at);
  void note_fatal(NodeId node, const Causes& causes, Time at);
  [[nodiscard]] Causes disk_faults(NodeId node);
  [[nodiscard]] Causes without_brief_faults(Causes causes) const;
  [[nodiscard]] Causes behind_resignation(Time at) const;
  [[nodiscard]] Causes behind_absence(NodeId broker, Time at) const;
  [[nodiscard]] Causes behind_replication(NodeId leader, NodeId follower, Time from, Time to) const;
  [[nodiscard]] Causes behind_leadership(const Leadership& term, NodeId host, Time from, Time to,
                                         bool needs_followers) const;
  [[nodiscard]] Causes behind_produce_request(NodeId leader, Time from, Time to) const;
  void update_outage(NodeId broker, NodeState& state, Time at);
  template <class Fact> void update_recovery(Episode& episode, const Fact& fact, Time at);

  Episodes episodes_;
  ObstructionLog log_;
  std::vector<FaultState> faults_;
  cluster::TopicsCounted topics_;
  std::map<cluster::DirectedLink, EpisodeId> name_failures_;  // the latest, by client and server
  std::map<EpisodeId, EpisodeId> voter_name_failures_;        // the first, by its cause
  std::map<NodeId, NodeState> nodes_;
  std::map<cluster::DirectedLink, Causes> cuts_;           // in effect, the oldest first
  std::map<cluster::DirectedLink, Causes> damaged_links_;  // likewise
  std::map<world::DamageId, EpisodeId> damages_;
  std::map<std::int32_t, std::vector<Leadership>> leaderships_;  // of the partitions that clients use
  std::map<NodeId, std::set<std::int32_t>> ever_led_;            // those partitions, by broker
  NodeId controller_ = kWholeCluster;                            // the latest active one
  NodeId ensemble_leader_ = kWholeCluster;                       // likewise
  std::optional<NodeId> elected_;                                // and not active yet
  std::optional<EpisodeId> no_controller_;
  Causes no_majority_;  // of the ensemble, since it last had a leader
};

}  // namespace kraftsim::measure
