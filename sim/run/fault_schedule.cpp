// Each stroke schedules its own end and the next stroke of its fault.
#include "sim/run/fault_schedule.hpp"

#include <algorithm>
#include <utility>

#include "sim/run/due.hpp"

namespace kraftsim::scenario {

FaultSchedule::FaultSchedule(std::vector<cluster::Fault> faults, const cluster::ClusterSpec& spec, std::uint64_t seed)
    : ids_(&spec.ids), rng_(kraft::Rng::stream(seed, 0, "faults")), watchers_(spec), left_(faults.size()) {
  for (cluster::Fault& fault : faults) planned_.push_back({.fault = std::move(fault)});
}

void FaultSchedule::begin(world::World& world, Time start) { plan_all(world, start, world.last_scheduled()); }

void FaultSchedule::begin_in_place_of(FaultSchedule& other, world::World& world) {
  for (Planned& planned : other.planned_) world.cancel(planned.event);
  plan_all(world, other.start_, other.planned_after_);
}

void FaultSchedule::plan_all(world::World& world, Time start, engine::EventId after) {
  start_ = start;
  last_end_ = start;  // what is demanded after the last fault is demanded from the start if there is none
  planned_after_ = after;
  for (std::size_t i = 0; i < planned_.size(); ++i) {
    const cluster::Fault& fault = planned_[i].fault;
    Duration at = fault.at.time_since_epoch();
    if (fault.latest > fault.at) at = rng_.between(at, fault.latest.time_since_epoch());
    planned_[i].first = start + at;
    if (fault.when.empty()) plan(world, i);
  }
}

void FaultSchedule::reached(world::World& world, const std::string& moment) {
  if (!last_end_ || moment.empty()) return;  // before time 0, or nothing to wait for
  for (std::size_t i = 0; i < planned_.size(); ++i) {
    Planned& planned = planned_[i];
    if (planned.fault.when != moment || planned.has_moment) continue;
    planned.has_moment = true;
    planned.first += world.now() - start_;
    planned.event = schedule(world, planned.first, Due::kFault, i);
  }
}

void FaultSchedule::add(world::World& world, cluster::Fault fault) {
  const auto behind = std::ranges::upper_bound(planned_, fault.at, {}, [](const Planned& p) { return p.fault.at; });
  const auto index = static_cast<std::size_t>(behind - planned_.begin());
  const Time first = start_ + fault.at.time_since_epoch();
  planned_.insert(behind, {.fault = std::move(fault), .first = first});
  ++left_;
  // Those behind it, none of which has struck yet, have another place now.
  for (std::size_t i = planned_.size(); i-- > index;) {
    if (!planned_[i].fault.when.empty()) continue;  // nobody puts faults into a run that waits for moments
    world.cancel(planned_[i].event);
    plan(world, i);
  }
}

/// Faults come before whatever else was scheduled since time 0, in their own order.
void FaultSchedule::plan(world::World& world, std::size_t index) {
  planned_[index].event = schedule(world, planned_[index].first, Due::kFault, index,
                                   engine::Place{planned_after_, static_cast<std::uint32_t>(index + 1)});
}

bool FaultSchedule::may_cut_power_by(Time time) const {
  return std::ranges::any_of(planned_, [&](const Planned& planned) {
    const bool is_ahead = planned.struck == 0 || planned.fault.every != engine::Quantiles();
    return is_ahead && planned.first <= time && traits(planned.fault.action).scope == cluster::FaultScope::kMachine;
  });
}

Time FaultSchedule::until(const cluster::Fault& fault) const {
  return fault.until == kraft::kNever ? kraft::kNever : start_ + fault.until.time_since_epoch();
}

const cluster::Injected* FaultSchedule::strike(std::size_t index, cluster::ControlPlane& plane,
                                         measure::Recorder& recorder) {
  world::World& world = plane.world();
  Planned& planned = planned_[index];
  const cluster::Fault& fault = planned.fault;
  if (fault.condition && !planned.released_by) {
    planned.waits_since = world.now();
    watchers_.begin_wait(fault, index, until(fault), /*optional=*/planned.struck > 0 && fault.times == 0, world);
    return nullptr;
  }
  if (const auto wait = std::exchange(planned.released_by, std::nullopt)) watchers_.injected(*wait);
  const Duration most = fault.until != kraft::kNever ? until(fault) - world.now() : Duration::max();
  fault_schedule_.push_back({0, cluster::inject(plane, fault.action, rng_, labels_, most, *ids_)});
  AppliedFault& applied = fault_schedule_.back();
  const cluster::Injected& injected = applied.injected;
  if (cluster::sets_machine(injected.action)) setting_.push_back(fault_schedule_.size() - 1);
  const Duration length = cluster::length(injected.action);
  if (world.trace().enabled()) {
    const bool persists = length == Duration{} && traits(injected.action).persistence != cluster::Persistence::kNone;
    world.note_fault(injected.nodes, injected.text, persists ? kraft::kNever : world.now() + length);
  }
  if (traits(injected.action).is_roll() && !injected.nodes.empty()) {
    ++left_;
    watchers_.begin_roll(injected, index, world);
  } else {
    applied.fault = recorder.fault_started(injected, world.now(), index);
  }
  if (!injected.nodes.empty()) note_executed(planned, injected, world.now());
  schedule_toggle(world, fault_schedule_.size() - 1);
  if (length > Duration{}) {
    ++left_;
    schedule(world, world.now() + length, Due::kFaultEnd, fault_schedule_.size() - 1);
  }
  plan_next(world, index);
  return &injected;
}

void FaultSchedule::note_executed(const Planned& planned, const cluster::Injected& injected, Time now) {
  const Time at(now - start_);
  executed_.push_back({.at = at, .action = injected.action, .latest = at});
  if (!planned.fault.condition && armed_.empty()) return;
  armed_.insert(armed_.end(), executed_.begin() + std::ssize(armed_), executed_.end());
  if (!planned.fault.condition) return;
  armed_.back().at = armed_.back().latest = Time(planned.waits_since - start_);
  armed_.back().condition = planned.fault.condition;
}

void FaultSchedule::plan_next(world::World& world, std::size_t index) {
  const cluster::Fault& fault = planned_[index].fault;
  const std::int32_t struck = ++planned_[index].struck;
  if (fault.every != engine::Quantiles() && (fault.times == 0 || struck < fault.times)) {
    const Time next = world.now() + std::max(Duration(1), fault.every.sample(rng_));
    if (next < until(fault)) {
      schedule(world, next, Due::kFault, index);
      return;
    }
  }
  one_less(world.now());
}

void FaultSchedule::watch(cluster::ControlPlane& plane, measure::Recorder& recorder, const SubmitChange& submit) {
  world::World& world = plane.world();
  const FaultWatchers::Progress progress = watchers_.check(plane, recorder, submit);
  for (const FaultWatchers::Release& release : progress.releases) {
    if (!release.inject) {
      plan_next(world, release.planned);
      continue;
    }
    // After all events of this instant, so that a fault with this fixed time has the same effect.
    Planned& planned = planned_[release.planned];
    planned.released_by = release.wait;
    planned.first = world.now() + std::max(Duration(1), planned.fault.condition->delay);
    plan(world, release.planned);
  }
  for (std::size_t i = 0; i < progress.rolls_ended; ++i) one_less(world.now());
}

void FaultSchedule::end(std::size_t index, cluster::ControlPlane& plane, measure::Recorder& recorder) {
  AppliedFault& applied = fault_schedule_[index];
  applied.over = true;
  std::erase(setting_, index);
  std::vector<const cluster::Injected*> standing;
  for (const std::size_t other : setting_) standing.push_back(&fault_schedule_[other].injected);
  cluster::revert(plane, applied.injected, standing);
  recorder.fault_ended(applied.fault, plane.world().now());
  one_less(plane.world().now());
}

void FaultSchedule::toggle(std::size_t index, cluster::ControlPlane& plane, measure::Recorder& recorder) {
  AppliedFault& applied = fault_schedule_[index];
  if (applied.over) return;
  cluster::toggle(plane, applied.injected);
  recorder.fault_toggled(applied.fault, !applied.injected.whole);
  schedule_toggle(plane.world(), index);
}

void FaultSchedule::schedule_toggle(world::World& world, std::size_t index) {
  const Duration stays = cluster::stays(fault_schedule_[index].injected);
  if (stays > Duration{}) schedule(world, world.now() + stays, Due::kFaultToggle, index);
}

void FaultSchedule::one_less(Time now) {
  --left_;
  last_end_ = now;
}

}  // namespace kraftsim::scenario
