// FaultSchedule: the faults of a run as they strike, last and end. What a fault does to a world is
// sim/model/faults/fault_plan's; here is when.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "core/base/rng.hpp"
#include "sim/model/faults/fault_plan.hpp"
#include "sim/model/world/reseed.hpp"
#include "sim/observe/measure/recorder.hpp"
#include "sim/run/fault_watchers.hpp"
#include "sim/model/world/world.hpp"

namespace kraftsim::scenario {

using kraft::Duration;
using kraft::Time;

class FaultSchedule {
 public:
  /// `faults` in order of time.
  FaultSchedule(std::vector<cluster::Fault> faults, const cluster::ClusterSpec& spec, std::uint64_t seed);

  /// `start` is the scenario's time 0.
  void begin(world::World& world, Time start);
  /// Cancels the faults of `other`, of which none has been due, and schedules its own as if it had begun instead.
  void begin_in_place_of(FaultSchedule& other, world::World& world);
  /// One more fault, with a time that is still to come and not drawn. Everything is then as if it had been in the
  /// scenario from the start, behind those of the same time.
  void add(world::World& world, cluster::Fault fault);
  /// A moment that faults may wait for, by the name that they have for it.
  void reached(world::World& world, const std::string& moment);
  /// The fault is due, by its place among all. What it did is returned, and valid until the next call; nullptr if it
  /// begins to wait for its condition.
  const cluster::Injected* strike(std::size_t fault, cluster::ControlPlane& plane, measure::Recorder& recorder);
  /// Handles Due::kWatch.
  void watch(cluster::ControlPlane& plane, measure::Recorder& recorder, const SubmitChange& submit);
  [[nodiscard]] FaultWatchers& watchers() { return watchers_; }
  [[nodiscard]] const FaultWatchers& watchers() const { return watchers_; }
  /// A stroke's time is over; its cuts come or go. By the number that was scheduled with them.
  void end(std::size_t applied, cluster::ControlPlane& plane, measure::Recorder& recorder);
  void toggle(std::size_t applied, cluster::ControlPlane& plane, measure::Recorder& recorder);

  /// Nothing will strike any more, and nothing that has an end lasts. Not before time 0.
  [[nodiscard]] bool over() const { return last_end_ && left_ == 0; }
  /// A fault that cuts a machine's power may be injected by this time.
  [[nodiscard]] bool may_cut_power_by(Time time) const;
  /// When the last fault struck or ended; time 0 if there was none. None before that.
  [[nodiscard]] const std::optional<Time>& last_end() const { return last_end_; }
  /// What the last fault to strike did; nullptr: none has.
  [[nodiscard]] const cluster::Injected* last() const {
    return fault_schedule_.empty() ? nullptr : &fault_schedule_.back().injected;
  }
  /// What was carried out, with what was settled by role and chance written out; strokes that hit nobody left out.
  [[nodiscard]] const std::vector<cluster::Fault>& executed() const { return executed_; }
  /// See RunResult::armed_faults.
  [[nodiscard]] const std::vector<cluster::Fault>& armed() const { return armed_; }
  void reseed(const engine::Reseed& reseed) { reseed.apply(rng_); }

 private:
  struct AppliedFault {
    std::size_t fault;  // as the recorder knows it
    cluster::Injected injected;
    bool over = false;
  };
  /// A fault of the scenario.
  struct Planned {
    cluster::Fault fault;
    Time first{};             // when it strikes first, on the world's clock
    engine::Handle event{};   // that does it
    bool has_moment = false;  // the one that it waited for
    std::int32_t struck = 0;  // how often it did
    Time waits_since{};       // for its condition
    std::optional<std::size_t> released_by{};  // the wait that lets it strike when it is next due
  };
  void plan_all(world::World& world, Time start, engine::EventId after);
  void plan(world::World& world, std::size_t index);
  void schedule_toggle(world::World& world, std::size_t applied);
  [[nodiscard]] Time until(const cluster::Fault& fault) const;
  void note_executed(const Planned& planned, const cluster::Injected& injected, Time now);
  /// After an occurrence was injected or skipped.
  void plan_next(world::World& world, std::size_t index);
  void one_less(Time now);

  std::vector<Planned> planned_;  // in order of time; events name them by their place
  engine::EventId planned_after_ = 0;  // the last event that was scheduled before the faults
  const cluster::NodeIds* ids_;
  kraft::Rng rng_;
  cluster::TargetLabels labels_;
  Time start_{};
  std::vector<AppliedFault> fault_schedule_;
  std::vector<std::size_t> setting_;  // those among them that set a machine to something and are not over
  std::vector<cluster::Fault> executed_;
  std::vector<cluster::Fault> armed_;
  FaultWatchers watchers_;
  std::size_t left_ = 0;              // faults that may still strike, and strokes that are not over yet
  std::optional<Time> last_end_;
};

}  // namespace kraftsim::scenario
