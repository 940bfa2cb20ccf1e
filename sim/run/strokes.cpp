// Each stroke schedules its own end and the next stroke of its fault.
#include "sim/run/strokes.hpp"

#include <algorithm>
#include <utility>

#include "sim/run/due.hpp"

namespace kraftsim::scenario {

Strokes::Strokes(std::vector<cluster::Fault> faults, std::uint64_t seed)
    : rng_(kraft::Rng::stream(seed, 0, "faults")), left_(faults.size()) {
  for (cluster::Fault& fault : faults) planned_.push_back({.fault = std::move(fault)});
}

void Strokes::begin(world::World& world, Time start) {
  start_ = start;
  last_end_ = start;  // what is demanded after the last fault is demanded from the start if there is none
  planned_after_ = world.last_scheduled();
  for (std::size_t i = 0; i < planned_.size(); ++i) {
    const cluster::Fault& fault = planned_[i].fault;
    Duration at = fault.at.time_since_epoch();
    if (fault.latest > fault.at) at = rng_.between(at, fault.latest.time_since_epoch());
    planned_[i].first = start + at;
    if (fault.when.empty()) plan(world, i);
  }
}

void Strokes::reached(world::World& world, const std::string& moment) {
  if (!last_end_ || moment.empty()) return;  // before time 0, or nothing to wait for
  for (std::size_t i = 0; i < planned_.size(); ++i) {
    Planned& planned = planned_[i];
    if (planned.fault.when != moment || planned.has_moment) continue;
    planned.has_moment = true;
    planned.first += world.now() - start_;
    planned.event = schedule(world, planned.first, Due::kFault, i);
  }
}

void Strokes::add(world::World& world, cluster::Fault fault) {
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
void Strokes::plan(world::World& world, std::size_t index) {
  planned_[index].event = schedule(world, planned_[index].first, Due::kFault, index,
                                   engine::Place{planned_after_, static_cast<std::uint32_t>(index + 1)});
}

const cluster::Injected& Strokes::strike(std::size_t index, cluster::ControlPlane& plane,
                                         measure::Recorder& recorder) {
  world::World& world = plane.world();
  const cluster::Fault& fault = planned_[index].fault;
  const bool bounded = fault.until != kraft::kNever;
  const Time over = bounded ? start_ + fault.until.time_since_epoch() : kraft::kNever;
  const Duration most = bounded ? over - world.now() : Duration::max();
  strokes_.push_back({0, cluster::inject(plane, fault.action, rng_, most)});
  Stroke& stroke = strokes_.back();
  const cluster::Injected& injected = stroke.injected;
  if (cluster::sets_machine(injected.action)) setting_.push_back(strokes_.size() - 1);
  if (world.trace().enabled()) world.note(cluster::NodeId(-1), injected.text);
  stroke.fault = recorder.fault_started(injected, world.now(), index);
  if (!injected.nodes.empty()) {
    const Time at(world.now() - start_);
    executed_.push_back({.at = at, .action = injected.action, .latest = at});
  }
  schedule_toggle(world, strokes_.size() - 1);
  if (const Duration length = cluster::length(injected.action); length > Duration{}) {
    ++left_;
    schedule(world, world.now() + length, Due::kFaultEnd, strokes_.size() - 1);
  }
  const std::int32_t struck = ++planned_[index].struck;
  if (fault.every != engine::Quantiles() && (fault.times == 0 || struck < fault.times)) {
    const Time next = world.now() + std::max(Duration(1), fault.every.sample(rng_));
    if (next < over) {
      schedule(world, next, Due::kFault, index);
      return injected;
    }
  }
  one_less(world.now());
  return injected;
}

const cluster::Injected& Strokes::end(std::size_t index, cluster::ControlPlane& plane, measure::Recorder& recorder) {
  Stroke& stroke = strokes_[index];
  stroke.over = true;
  std::erase(setting_, index);
  std::vector<const cluster::Injected*> standing;
  for (const std::size_t other : setting_) standing.push_back(&strokes_[other].injected);
  cluster::revert(plane, stroke.injected, standing);
  recorder.fault_ended(stroke.fault, plane.world().now());
  one_less(plane.world().now());
  return stroke.injected;
}

const cluster::Injected& Strokes::toggle(std::size_t index, cluster::ControlPlane& plane) {
  Stroke& stroke = strokes_[index];
  if (stroke.over) return stroke.injected;
  cluster::toggle(plane, stroke.injected);
  schedule_toggle(plane.world(), index);
  return stroke.injected;
}

void Strokes::schedule_toggle(world::World& world, std::size_t index) {
  const Duration stays = cluster::stays(strokes_[index].injected);
  if (stays > Duration{}) schedule(world, world.now() + stays, Due::kFaultToggle, index);
}

void Strokes::one_less(Time now) {
  --left_;
  last_end_ = now;
}

}  // namespace kraftsim::scenario
