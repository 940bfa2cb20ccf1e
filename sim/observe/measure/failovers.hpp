// Failovers: folds what nodes signal into the timelines of who took over, and from what on that counts.
//
// Signals (a voter gave up, asked for votes, won; a session expired) are collected as they come; only once a controller
// is active again are they read back, because only then is it known which leadership won and which were on the way to
// it. One outage is one failover, however many faults prolong it: it starts with its initiating cause, or with the
// first signal if that is unknown. Each phase is the first time it was reached after that: detected, pre-vote and
// candidate by anyone; elected and what follows by the leadership that lasted.
//
// Signals that lead nowhere (a voter that was paused itself wakes up, finds its timer expired, and is told that the
// leader lives) are no failover: under KRaft a commit by the leader that was given up clears them.
//
// It must not know how either coordination works, only what their phases are called.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "sim/model/host/observation.hpp"
#include "sim/model/spec/spec.hpp"
#include "sim/observe/measure/fault_seen.hpp"
#include "sim/observe/measure/measures.hpp"

namespace kraftsim::measure {

class CauseTracker;
struct RunInputs;

/// The state of the run from which a failover takes its causes.
struct FailoverContext {
  const RunInputs& seen;
  const CauseTracker& causes;
  std::optional<Time> lost_since;  // when the last controller that could commit was lost
};

class Failovers {
 public:
  explicit Failovers(const cluster::ClusterSpec& spec);

  /// What ends before `at` does not count.
  void begin(Time at);

  void reached(const cluster::Observation& observation, const cluster::PhaseReached& reached,
               const FailoverContext& run);
  void controller_is_active(NodeId node, Time at, const FailoverContext& run);
  void served(NodeId broker, const cluster::BrokerServed& by, Time at);
  /// Nobody waits for a broker that was thrown out to find the leader, unless it runs and could.
  void excused(NodeId broker, bool excused);
  void committed(NodeId leader);
  void down(NodeId node);
  void up(NodeId node);

  [[nodiscard]] const std::optional<NodeId>& leader() const { return leader_; }
  /// The newest leader has served it.
  [[nodiscard]] bool has_found_leader(NodeId broker) const { return served_.contains(broker); }
  /// Those that are decided so far, in order; the last one may still be waiting for brokers.
  [[nodiscard]] const std::vector<Failover>& decided() const { return failovers_; }
  /// True once there was a failover after every fault that struck a leader, and the last one has reached every phase
  /// that is to be expected of it.
  [[nodiscard]] bool settled(const FaultsSeen& faults) const;
  /// Brokers that were up at the last election and have yet to get a response from its winner.
  [[nodiscard]] std::vector<NodeId> awaited_brokers() const;
  /// With what is open at the end.
  [[nodiscard]] std::vector<Failover> finish(Time end, const FailoverContext& run) const;

 private:
  struct Signal {
    Phase phase{};
    std::int64_t epoch = 0;
    NodeId node{-1};
    Time at{};
    std::string cause;
  };
  using Signals = std::vector<Signal>;

  [[nodiscard]] const Signal* last_elected() const;
  [[nodiscard]] Failover origin_of(Time until, const FailoverContext& run) const;
  [[nodiscard]] Failover fold(Failover failover, std::optional<std::int64_t> won, Time until) const;
  [[nodiscard]] bool leader_is_struck(const FaultsSeen& faults) const;
  [[nodiscard]] bool counts(NodeId broker) const;
  void settle_brokers();

  bool kraft_ = true;
  bool quorum_ = false;      // more than one coordinator
  Time began_{};

  std::set<NodeId> brokers_up_;
  std::set<NodeId> excused_;
  std::set<NodeId> started_later_;  // than the newest leader was elected: their downtime is not part of the failover
  std::set<NodeId> unswitched_;  // they already used the controller that was elected again, and may never notice
  std::optional<NodeId> leader_;  // the newest one elected, while its process lives
  std::int64_t leader_epoch_ = -1;
  std::map<NodeId, Time> served_;  // brokers, by the newest leader
  std::set<NodeId> forwards_;      // brokers whose clients it has served

  std::vector<Failover> failovers_;
  Signals signals_;                  // since the last failover was complete
  std::optional<std::int64_t> won_;  // epoch of the last leadership that became active
  std::optional<NodeId> winner_;
  Time won_at_{};                    // its election: earlier faults have had their effect
  bool last_is_won_ = false;         // the last of failovers_ is how it won, and may still reach phases
};

/// The ZooKeeper ensemble's own: detected by the first server that gave its leader up, elected, and established once a
/// quorum has the new leader's history and clients are served.
class EnsembleFailovers {
 public:
  void begin(Time at);
  void reached(NodeId server, Phase phase, Time at, const FailoverContext& run);
  [[nodiscard]] const std::optional<NodeId>& leader() const { return leader_; }
  [[nodiscard]] const std::vector<Failover>& decided() const { return failovers_; }

 private:
  Time began_{};
  std::optional<NodeId> leader_;
  Time led_since_{};
  std::vector<Time> detected_;         // since then
  std::map<NodeId, Time> elected_;     // the last election that each server won
  std::vector<Failover> failovers_;
};

}  // namespace kraftsim::measure
