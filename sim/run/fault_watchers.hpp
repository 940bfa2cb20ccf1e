// FaultWatchers: the faults of a run that follow the state of its cluster: waits for conditions, and rolling restarts.
// A copyable value. They share one timer, Due::kWatch, and schedule nothing while there are none.
#pragma once

#include <cstddef>
#include <map>
#include <vector>

#include "sim/model/faults/fault.hpp"
#include "sim/observe/measure/watched_faults.hpp"
#include "sim/run/condition_wait.hpp"
#include "sim/run/due.hpp"
#include "sim/run/roll_driver.hpp"

namespace kraftsim::scenario {

class FaultWatchers {
 public:
  /// A wait that has ended. `planned` is the index of its fault among the run's faults.
  struct Release {
    std::size_t planned = 0;
    bool inject = false;
    std::size_t wait = 0;  // for `injected`
  };
  struct Progress {
    std::vector<Release> releases{};
    std::size_t rolls_ended = 0;
  };

  /// `spec` must outlive it.
  explicit FaultWatchers(const cluster::ClusterSpec& spec) : spec_(&spec) {}

  /// The fault is skipped unless it can be injected before `until`. `optional`: that is not worth reporting.
  void begin_wait(const cluster::Fault& fault, std::size_t planned, kraft::Time until, bool optional,
                  world::World& world);
  void injected(std::size_t wait) { results_.conditions[wait].injected = true; }
  void begin_roll(const cluster::Injected& roll, std::size_t planned, world::World& world);
  /// For an operator's request with a condition, whose Due has occurred. The first call begins the wait and returns
  /// true. The same Due occurs again when the wait is over.
  [[nodiscard]] bool holds_back(Due due, std::size_t index, const cluster::Condition& condition, std::string name,
                                world::World& world);

  /// The next two need to be called only while this is true.
  [[nodiscard]] bool is_active() const { return is_active_; }
  [[nodiscard]] bool awaits_condition() const { return !waits_.empty(); }
  /// A request has been released, and waits for its delay.
  [[nodiscard]] bool has_delayed_request() const { return !released_.empty(); }
  void observe(const cluster::Observation& observation, world::World& world);
  void processes_changed(world::World& world);
  /// Handles Due::kWatch.
  Progress check(cluster::ControlPlane& plane, measure::Recorder& recorder, const SubmitChange& submit);
  /// Ends all waits and rolls in their present state.
  void abandon(cluster::ControlPlane& plane, const measure::Recorder& recorder);

  [[nodiscard]] measure::WatchedFaults results(const cluster::ControlPlane& plane,
                                               const measure::Recorder& recorder) const;

 private:
  struct Wait {
    ConditionWait condition;
    std::size_t planned = 0;
    measure::ConditionResult result{};
    kraft::Time last_chance = kraft::kNever;  // to be released, given the fault's `until`
    bool optional = false;
    Due due = Due::kFault;  // which `planned` belongs to
  };
  /// True if the wait has ended.
  bool check_wait(Wait& wait, cluster::ControlPlane& plane, const measure::Recorder& recorder, Progress& progress);
  void set_timer(world::World& world);

  const cluster::ClusterSpec* spec_;
  std::vector<Wait> waits_;
  std::vector<RollDriver> rolls_;
  std::map<std::pair<Due, std::size_t>, std::size_t> released_;  // requests, with the argument of `injected`
  measure::WatchedFaults results_;                               // of those that have ended
  bool is_active_ = false;
  engine::Handle timer_{};
  kraft::Time timer_at_ = kraft::kNever;
};

}  // namespace kraftsim::scenario
