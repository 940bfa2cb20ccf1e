// Recorder: is told what a run does, one fact at a time and in the order of time, and folds it into its Measures. A
// copyable value, so that it forks with the simulation it watches.
//
// Each question has a part that answers it: who took over and how (Failovers), whether anybody could commit (Command),
// which partitions were available (AvailabilityTracker), whether clients got anything done (Changes). What the recorder
// adds is who must hear of what. It must not know how either coordination works.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "core/base/boxed.hpp"
#include "sim/model/faults/fault.hpp"
#include "sim/model/host/observation.hpp"
#include "sim/model/spec/spec.hpp"
#include "sim/observe/measure/availability/unserved_stretch.hpp"
#include "sim/observe/measure/causes/cause_tracker.hpp"
#include "sim/observe/measure/changes.hpp"
#include "sim/observe/measure/command.hpp"
#include "sim/observe/measure/data_flow.hpp"
#include "sim/observe/measure/election_rounds.hpp"
#include "sim/observe/measure/failovers.hpp"
#include "sim/observe/measure/group_log.hpp"
#include "sim/observe/measure/lanes.hpp"
#include "sim/observe/measure/measures.hpp"
#include "sim/observe/measure/presence.hpp"
#include "sim/observe/measure/reason_log.hpp"
#include "sim/observe/measure/recording.hpp"
#include "sim/observe/measure/run_inputs.hpp"
#include "sim/observe/measure/watched_faults.hpp"
#include "sim/model/world/impairments.hpp"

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
  /// The nodes are down, and will start with empty disks.
  void disks_erased(const std::vector<NodeId>& nodes, Time at);
  /// Those of these nodes that are still shutting down are killed.
  void killed_while_stopping(const std::vector<NodeId>& nodes, Time at);
  /// Those of a scenario that wait for a state of the migration driver: it is told which of them never strike. To be
  /// called once measuring has begun.
  void planned(const std::vector<cluster::Fault>& faults);
  /// The faults are over: these nodes are well from now on, and every fault that stands stays.
  void healed(std::vector<NodeId> nodes, Time at) { inputs_.healed.emplace(at, std::move(nodes)); }
  /// A process has ended, started, been paused or woken.
  void process(NodeId node, ProcessState state, Time at);
  /// A start has begun; the node runs after `start_delay`.
  void launched(NodeId node, Duration start_delay, Time at);
  /// To be called before the event takes effect on the process.
  void supervised(const SupervisorEvent& event) { causes_.supervised(event); }
  /// The world's report of links and disks. Call it after telling of the fault that has changed them.
  void impairments_changed(const world::Impairments& changes, Time at);
  /// To be called before each event. Returns whether the active controller's next commit has just become late.
  bool notice_late_commit(Time at) {
    if (!command_.notice_late_commit(presence_, at)) return false;
    causes_.command_changed(command_, at);
    return true;
  }
  /// The control plane was suspended until now.
  void skipped_until(Time at) { command_.skipped_until(at); }
  /// DNS keeps a node from connecting to another.
  void name_failure(const world::NameFailure& failure);
  /// A client asks for a change of the metadata.
  /// An operator's single request. Nobody repeats it, so its failure does not begin an outage.
  void action_asked(std::uint64_t operation, Time at) {
    single_operations_.insert(operation);
    operation_asked(at);
  }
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
  [[nodiscard]] bool settled() const { return command_.active() && failovers_.settled(inputs_.faults); }

  /// By the committed metadata; under ZooKeeper, the broker has no registration.
  [[nodiscard]] bool is_fenced(NodeId broker) const { return episodes().is_open(Kind::kBrokersFenced, broker); }

  /// The outages of individual partitions, of which Measures keeps only a summary.
  [[nodiscard]] std::vector<UnservedStretch> unserved(Time end) const;
  [[nodiscard]] const DataFlow& data_flow() const { return data_flow_; }
  [[nodiscard]] const ReasonLog& reasons() const { return reasons_; }
  [[nodiscard]] const RunInputs& inputs() const { return inputs_; }

  /// The part of `finish` that shows what is going on at `end`: the failovers, the outages and the unfinished waits.
  [[nodiscard]] Recording outages(Time end, std::vector<NodeId> behind) const;
  /// Closes what is open and hands everything over. `behind`: the voters that run and have not caught up.
  /// `cut_short`: see Measures.
  [[nodiscard]] Recording finish(Time end, std::vector<NodeId> behind = {}, bool cut_short = false,
                                 WatchedFaults watched = {}) const;
  /// Removes from the finished measures of this run the gaps of the model that cannot affect what happened from `from`
  /// until before `to`, both since time 0. The result describes only that period, so no verdict may be based on it.
  void keep_gaps_during(Time from, Time to, Measures& measures) const;

 private:
  [[nodiscard]] FailoverContext context() const { return {inputs_, causes_, command_.lost_since()}; }
  [[nodiscard]] const Episodes& episodes() const { return causes_.episodes(); }
  [[nodiscard]] Episodes& episodes() { return causes_.episodes(); }
  /// Specialised in recorder_facts.cpp for the facts that need more than CauseTracker records.
  template <class Fact> void on(const cluster::Observation&, const Fact&) {}
  /// Adds an episode of the observed node whose causes are determined from the obstructions once it has ended.
  Episode& record(Kind kind, const cluster::Observation& observation, std::any payload);

  [[nodiscard]] When when() const;
  [[nodiscard]] Recording close_outages(Time end, std::vector<NodeId> behind) const;
  [[nodiscard]] Unfinished unfinished(const Measures& measures, Time end) const;
  [[nodiscard]] bool has_blocked_appends(NodeId broker) const {
    return episodes().is_open(Kind::kAppendsBlocked, broker);
  }
  [[nodiscard]] bool may_have_unreplicated_writes(Time end) const;
  [[nodiscard]] Duration floor_of(const Operations& operations) const;
  /// A fault that takes away who commands, or the majority, strikes the leader, whomever it hits.
  void look_at_command(Time at);
  void note_slow_configuration(const cluster::ClusterSpec& spec);
  /// Attributes a start to the faults that end at this moment.
  void note_restart(NodeId node, Time at);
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
  std::map<std::uint64_t, EpisodeId> admin_requests_;  // by operation
  std::set<std::uint64_t> single_operations_;
  DataFlow data_flow_;
  GroupLog groups_;
  Lanes roles_;
  Lanes processes_;
  RunInputs inputs_;
  ReasonLog reasons_;
  CauseTracker causes_;
  ElectionRounds rounds_;
  Measures measures_;
  Time began_{};
  bool knows_disks_ = false;          // each voter is one with its disk
  std::size_t standing_ = 0;          // faults that last and are not over
  std::size_t usual_operations_ = 0;  // that succeeded before the first fault

  std::vector<NodeId> brokers_;
  std::set<NodeId> not_ready_;     // brokers that have started and are not yet let in
  std::set<NodeId> not_added_;     // brokers that an operator adds, until their first registration
  Time second_{};                  // the one in which connects are being counted
  std::int64_t connects_ = 0;
  std::optional<Time> zookeeper_behind_since_;
};

}  // namespace kraftsim::measure
