// Roll: the state machine of a rolling restart, a copyable value. For each process it checks the gate, restarts the
// process and checks the gate again. Its caller provides the timer, records the steps and submits the final request.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "sim/model/faults/fault_roll.hpp"
#include "sim/model/faults/node_restart.hpp"
#include "sim/model/faults/roll_gate.hpp"
#include "sim/model/faults/roll_record.hpp"

namespace kraftsim::cluster {

class Roll {
 public:
  enum class Phase : std::uint8_t { kBefore, kRestart, kAfter, kWait, kMetadataVersion, kCompleted, kGaveUp };
  enum class Action : std::uint8_t {
    kNone,
    kSignalled,  // the current process
    kKilled,
    kStarted,
    kChangeMetadataVersion,  // the caller must submit the request and call `version_changed` with its result
  };

  /// `nodes`: the targets, including both nodes of a combined process. `spec` must outlive the roll.
  Roll(RollingRestartFault plan, const std::vector<NodeId>& nodes, const ClusterSpec& spec, const world::World& world);

  /// Proceeds until it has to wait or has acted on the cluster. After an action, call it again without delay.
  Action advance(ControlPlane& plane);
  /// The latest time for the next `advance`, which should also follow every start or exit of a process.
  [[nodiscard]] Time next_check(Time now) const;
  void observe(const Fact& fact) { gate_.observe(fact); }
  /// `error` is empty on success.
  void version_changed(const std::string& error);
  /// Updates `obstacle` without taking a step.
  void refresh(const ControlPlane& plane);

  [[nodiscard]] const RollingRestartFault& plan() const { return plan_; }
  [[nodiscard]] Phase phase() const { return phase_; }
  [[nodiscard]] bool is_over() const { return phase_ == Phase::kCompleted || phase_ == Phase::kGaveUp; }
  [[nodiscard]] std::size_t processes() const { return processes_; }
  /// The nodes of the process whose turn it is; empty after the last one.
  [[nodiscard]] const std::vector<NodeId>& current() const { return current_; }
  [[nodiscard]] bool has_stopped_current() const { return restart_.has_value(); }
  /// The process returns with an empty disk. One that is down already keeps its disk.
  [[nodiscard]] bool wipes_current() const { return !current_.empty() && wiped_.contains(current_.front()); }
  [[nodiscard]] const Obstacle& obstacle() const { return obstacle_; }
  [[nodiscard]] Time waiting_since() const { return since_; }
  [[nodiscard]] const std::vector<NodeId>& passed() const { return passed_; }
  [[nodiscard]] const std::vector<RollStep>& steps() const { return steps_; }
  [[nodiscard]] const std::vector<GateWait>& waits() const { return waits_; }

 private:
  /// The exponential back-off of a process that the gate has not allowed to stop.
  struct Retry {
    Time due{};
    Duration delay{};
  };

  void enter(Phase phase, Time now);
  /// Records the obstacle, and gives up if the timeout has passed. False if there is no obstacle.
  bool is_held_up(Obstacle obstacle, Time now);
  /// The remaining processes that may be next, in order. There is one unless blocked nodes are retried.
  [[nodiscard]] std::vector<NodeId> next_processes(const world::World& world, const NodeHealth& nodes) const;
  [[nodiscard]] bool needs_revival(const world::World& world, const NodeHealth& nodes, NodeId process) const;
  [[nodiscard]] Obstacle check_current(const ControlPlane& plane, const NodeHealth& nodes);
  [[nodiscard]] Obstacle check_before(const ControlPlane& plane);
  [[nodiscard]] Obstacle check_after(const ControlPlane& plane);
  void begin_restart(ControlPlane& plane);
  Action continue_restart(ControlPlane& plane);
  void record_wait(bool before_restart, Time now);
  [[nodiscard]] const NodeSpec& spec_of(NodeId node) const;

  RollingRestartFault plan_;
  const ClusterSpec* spec_;
  GateCheck gate_;
  std::vector<NodeId> remaining_;  // the first node of each process that has not been stopped yet
  std::set<NodeId> wiped_;
  std::map<NodeId, Retry> retries_;
  std::size_t processes_ = 0;
  std::vector<NodeId> current_;
  std::optional<NodeRestart> restart_;
  Phase phase_ = Phase::kBefore;
  Time since_{};

  Obstacle obstacle_;
  Obstacle first_of_kind_;  // how `obstacle_` began
  Time obstacle_since_{};
  Obstacle longest_;  // of this phase
  Duration longest_for_{};

  std::vector<NodeId> passed_;
  std::vector<RollStep> steps_;
  std::vector<GateWait> waits_;
};

}  // namespace kraftsim::cluster
