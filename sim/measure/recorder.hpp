// Recorder: is told what a run does, one fact at a time and in the order of time, and folds it into its Measures. A
// copyable value, so that it forks with the simulation it watches.
//
// Each question has a part that answers it: who took over and how (Failovers), whether anybody could commit (Command),
// which partitions were available (AvailabilityTracker), whether clients got anything done (Changes). What the recorder
// adds is who must hear of what. It must not know how either coordination works.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "core/base/boxed.hpp"
#include "sim/cluster/fault_plan.hpp"
#include "sim/cluster/observation.hpp"
#include "sim/cluster/spec.hpp"
#include "sim/measure/availability/unserved_stretch.hpp"
#include "sim/measure/causes/cause_tracker.hpp"
#include "sim/measure/command.hpp"
#include "sim/measure/data_flow.hpp"
#include "sim/measure/election_rounds.hpp"
#include "sim/measure/failovers.hpp"
#include "sim/measure/lanes.hpp"
#include "sim/measure/measures.hpp"
#include "sim/measure/narrative/chronicle.hpp"
#include "sim/measure/presence.hpp"

namespace kraftsim::measure {

class AvailabilityTracker;

class Recorder {
 public:
  /// Every node of the spec counts as up until told otherwise.
  explicit Recorder(const cluster::ClusterSpec& spec);

  /// Measuring begins, now or later: what the cluster is stays known, what it does before `at` does not count.
  void begin(Time at);

  void observe(const cluster::Observation& observation);
  /// A fault strikes, and has not yet had any effect. Returns a number for `fault_ended`.
  std::size_t fault_started(const cluster::Injected& fault, Time at, std::optional<std::size_t> planned = {});
  void fault_ended(std::size_t fault, Time at);
  void fault_toggled(std::size_t fault, bool is_cut) { causes_.fault_toggled(fault, is_cut); }
  /// An election from a cold start has no fault to count from: the start is what it counts from.
  void cold_start(Time at);
  void obstructed(const world::Obstruction& obstruction) { causes_.obstructed(obstruction); }
  /// Those of these nodes that are still shutting down are killed.
  void killed_while_stopping(const std::vector<NodeId>& nodes, Time at);
  /// Those of a scenario that wait for a state of the migration driver: it is told which of them never strike. To be
  /// called once measuring has begun.
  void planned(const std::vector<cluster::Fault>& faults);
  /// The faults are over: these nodes are well from now on, and every fault that stands stays.
  void healed(std::vector<NodeId> nodes, Time at) { chronicle_.healed.emplace(at, std::move(nodes)); }
  /// A process has ended, started, been paused or woken.
  void process(NodeId node, ProcessState state, Time at);
  /// A start has begun; the node runs after `start_delay`.
  void launched(NodeId node, Duration start_delay, Time at);
  /// To be called before the event takes effect on the process.
  void supervised(SupervisorEvent event);
  /// Links that may have been cut or healed; `is_cut` tells.
  void links(const std::vector<cluster::DirectedLink>& links, const std::function<bool(NodeId, NodeId)>& is_cut,
             Time at);
  /// DNS keeps a node from connecting to another.
  void name_failure(const world::NameFailure& failure);
  /// A client asks for a change of the metadata.
  void operation_asked(Time at) {
    changes_.asked(at);
    unanswered_.insert(unanswered_.end(), at);
  }
  /// An administrator asks for other voters.
  void voters_change_asked(std::uint64_t operation, const cluster::QuorumChange& change, Time at);

  /// Those that are decided so far, in order; the last one may still be waiting for brokers.
  [[nodiscard]] const std::vector<Failover>& failovers() const { return failovers_.decided(); }
  /// True once there was a failover after every fault that struck a leader, and the last one has reached every phase
  /// that is to be expected of it.
  [[nodiscard]] bool settled() const { return command_.active() && failovers_.settled(chronicle_.faults); }

  /// By the committed metadata; under ZooKeeper, the broker has no registration.
  [[nodiscard]] bool is_fenced(NodeId broker) const;

  /// The outages of individual partitions, of which Measures keeps only a summary.
  [[nodiscard]] std::vector<UnservedStretch> unserved(Time end) const;
  [[nodiscard]] const DataFlow& data_flow() const { return data_flow_; }

  /// Closes what is open and hands everything over, with times that count from `begin`. `behind`: the voters that run
  /// and have not caught up. `cut_short`: see Measures.
  [[nodiscard]] Measures finish(Time end, std::vector<NodeId> behind = {}, bool cut_short = false,
                                WatchedFaults watched = {}) const;

 private:
  [[nodiscard]] FailoverContext context() const { return {chronicle_, causes_, command_.lost_since()}; }
  void on(const cluster::Observation& observation, const cluster::RoundStarted& started) {
    rounds_.started(observation.node, observation.at, started);
  }
  void on(const cluster::Observation& observation, const cluster::VoteDecided& decided) {
    rounds_.decided(observation.node, observation.at, decided);
  }
  void on(const cluster::Observation& observation, const cluster::PhaseReached& reached);
  void on(const cluster::Observation& observation, const cluster::RoleChanged& changed);
  void on(const cluster::Observation& observation, const cluster::ActiveControllerChanged& changed);
  void on(const cluster::Observation& observation, const cluster::BrokerServed& served);
  void on(const cluster::Observation& observation, const cluster::BrokerFenceChanged& changed);
  void on(const cluster::Observation& observation, const cluster::BatchCommitted& batch);
  void on(const cluster::Observation& observation, const cluster::OperationDone& done);
  void on(const cluster::Observation& observation, const cluster::LeaderlessPartitions& partitions);
  void on(const cluster::Observation&, const cluster::PartitionsLed&) {}
  void on(const cluster::Observation&, const cluster::LeadersMoved&) {}
  void on(const cluster::Observation&, const cluster::PartitionsChanged&) {}
  void on(const cluster::Observation& observation, const cluster::LeadershipsChanged& changed);
  void on(const cluster::Observation& observation, const cluster::VotersChanged& changed);
  void on(const cluster::Observation& observation, const cluster::DamageRead& damage);
  void on(const cluster::Observation& observation, const cluster::GaveUp& gave_up);
  void on(const cluster::Observation& observation, const cluster::EnsemblePhase& reached);
  void on(const cluster::Observation& observation, const cluster::SessionsExpired& expired);
  void on(const cluster::Observation& observation, const cluster::SessionConnected& connected);
  void on(const cluster::Observation& observation, const cluster::SessionWrote& wrote);
  void on(const cluster::Observation& observation, const cluster::CommitAdvanced& advanced);
  void on(const cluster::Observation& observation, const cluster::MetadataPropagated& propagated);
  void on(const cluster::Observation&, const cluster::UnmodelledRelease& fact) {
    chronicle_.release_gaps.insert(fact.gap);
  }
  void on(const cluster::Observation& observation, const cluster::PartitionStands& stands);
  void on(const cluster::Observation& observation, const cluster::PartitionFlows& flows);
  void on(const cluster::Observation& observation, const cluster::ClientError& error);
  void on(const cluster::Observation& observation, const cluster::RecordsFailed& failed);
  void on(const cluster::Observation& observation, const cluster::RecordsLost& lost);
  void on(const cluster::Observation&, const cluster::PartitionLed&) {}
  void on(const cluster::Observation& observation, const cluster::Reason& reason);
  void on(const cluster::Observation& observation, const cluster::TopicsCounted& counted);
  void on(const cluster::Observation& observation, const cluster::IsrChanged& changed);
  void on(const cluster::Observation& observation, const cluster::LeadersElected& elected);
  void on(const cluster::Observation& observation, const cluster::MetadataLost& lost);
  void on(const cluster::Observation& observation, const cluster::LogLoading& loading);
  void on(const cluster::Observation& observation, const cluster::CatchUp& catch_up);
  void on(const cluster::Observation& observation, const cluster::LeftDuringRecovery& departure);
  void on(const cluster::Observation& observation, const cluster::ReplicationOverloaded& overload);
  void on(const cluster::Observation& observation, const cluster::DiskOverloaded& disk);
  void on(const cluster::Observation& observation, const cluster::AppendsBlocked& appends);
  void on(const cluster::Observation& observation, const cluster::DiskFilled& filled);
  void on(const cluster::Observation& observation, const cluster::UpgradeObserved& upgrade);
  void on(const cluster::Observation& observation, const cluster::MigrationEntered& entered);
  void on(const cluster::Observation& observation, const cluster::MigrationWorked& worked);
  void on(const cluster::Observation& observation, const cluster::MigrationAwaits& awaits);
  void on(const cluster::Observation& observation, const cluster::MigrationStuck& stuck);
  void on(const cluster::Observation& observation, const cluster::MigrationEnded& ended);
  void on(const cluster::Observation& observation, const cluster::TopicVanished& vanished);
  void on(const cluster::Observation& observation, const cluster::ZookeeperBehind& behind);
  void on(const cluster::Observation& observation, const cluster::OperatorActed& acted);

  [[nodiscard]] When when() const;
  [[nodiscard]] std::vector<Fenced> fencings() const;
  [[nodiscard]] Unfinished unfinished(const Measures& measures, Time end) const;
  [[nodiscard]] bool has_blocked_appends(NodeId broker) const;
  [[nodiscard]] bool is_page_cache_filling() const;
  [[nodiscard]] bool are_records_at_risk(Time end) const;
  [[nodiscard]] Duration floor_of(const Operations& operations) const;
  /// A fault that takes away who commands, or the majority, strikes the leader, whomever it hits.
  void look_at_command(Time at);
  void stall(const std::vector<NodeId>& nodes, bool stalled, Time at);
  /// Attributes a start to the faults that end at this moment.
  void note_restart(NodeId node, Time at);
  void note_process_run(NodeId node, bool began, Time at);
  void count_supervisor_events(Measures& measures) const;
  void look_at_everybody(Time at);
  [[nodiscard]] bool serves(NodeId broker) const;
  void look_at_broker(NodeId broker, Time at);

  Presence presence_;
  Command command_;
  Failovers failovers_;
  EnsembleFailovers ensemble_;
  kraft::Boxed<AvailabilityTracker> availability_;
  Changes changes_;
  std::multiset<Time> unanswered_;  // when operations were asked for that have no answer yet
  DataFlow data_flow_;
  Lanes roles_;
  Lanes processes_;
  Chronicle chronicle_;
  ReasonLog reasons_;
  cluster::TopicsCounted topics_;
  CauseTracker causes_;
  ElectionRounds rounds_;
  Measures measures_;
  Time began_{};
  bool knows_disks_ = false;          // each voter is one with its disk
  std::size_t standing_ = 0;          // faults that last and are not over
  std::size_t usual_operations_ = 0;  // that succeeded before the first fault

  std::vector<NodeId> brokers_;
  std::set<NodeId> not_ready_;     // brokers that have started and are not yet let in
  std::set<NodeId> told_to_end_;   // by a fault: their end is no news
  std::int64_t new_sessions_ = 0;  // since the last expiry
  Time second_{};                  // the one in which connects are being counted
  std::int64_t connects_ = 0;
  std::optional<Time> zookeeper_behind_since_;
};

}  // namespace kraftsim::measure
