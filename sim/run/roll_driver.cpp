// The roll acts at most once per event, so the recorder learns of a process's exit before its next start.
#include "sim/run/roll_driver.hpp"

#include <utility>

namespace kraftsim::scenario {

using cluster::Roll;

RollDriver::RollDriver(const cluster::Injected& injected, std::size_t planned, const cluster::ClusterSpec& spec,
                       const world::World& world)
    : roll_(*cluster::roll_plan(injected.action), injected.nodes, spec, world),
      nodes_(injected.nodes),
      planned_(planned),
      spec_(&spec),
      began_(world.now()),
      next_(world.now()) {}

std::size_t RollDriver::record_restart(cluster::FaultAction action, world::World& world, measure::Recorder& recorder) {
  cluster::Injected restart;
  restart.nodes = roll_.current();
  restart.text = "rolling restart: " + cluster::names(restart.nodes, spec_->naming());
  restart.action = std::move(action);
  if (world.trace().enabled()) world.note(cluster::NodeId(-1), restart.text);
  return recorder.fault_started(restart, world.now(), planned_);
}

void RollDriver::check(cluster::ControlPlane& plane, measure::Recorder& recorder, const SubmitChange& submit) {
  world::World& world = plane.world();
  const kraft::Time now = world.now();
  const bool retries = retry_at_ && now >= *retry_at_;
  if (retries) retry_at_.reset();
  const Roll::Action action = retries ? Roll::Action::kChangeMetadataVersion : roll_.advance(plane);
  switch (action) {
    case Roll::Action::kNone: break;
    case Roll::Action::kSignalled: {
      if (recorded_) recorder.fault_ended(*recorded_, now);
      cluster::RollingRestartFault step = roll_.plan();
      step.step = static_cast<std::int32_t>(roll_.steps().size());
      if (!roll_.wipes_current()) step.wipe.clear();
      step.steps = static_cast<std::int32_t>(roll_.processes());
      recorded_ = record_restart(std::move(step), world, recorder);
      break;
    }
    case Roll::Action::kKilled: recorder.killed_while_stopping(roll_.current(), now); break;
    case Roll::Action::kStarted:
      if (recorded_) {
        if (roll_.wipes_current()) recorder.disks_erased(roll_.current(), now);
        recorder.fault_ended(*std::exchange(recorded_, std::nullopt), now);
      } else {
        record_restart(cluster::StartFault{}, world, recorder);  // it was down already
      }
      break;
    case Roll::Action::kChangeMetadataVersion: operation_ = submit(roll_.plan().finalization()); break;
  }
  next_ = std::min(action == Roll::Action::kNone ? roll_.next_check(now) : now, retry_at_.value_or(kraft::kNever));
  if (roll_.is_over()) ended_ = now;
}

void RollDriver::observe(const cluster::Observation& observation) {
  roll_.observe(observation.fact);
  const auto* done = get_if<cluster::OperationDone>(&observation.fact);
  if (done == nullptr || done->operation != operation_) return;
  // A restarted controller registers its new release a moment after it has passed the gate, so the operator retries.
  constexpr kraft::Duration kRetryDelay = std::chrono::seconds(5);
  constexpr int kMostRetries = 6;
  const bool has_upgraded_all =
      !roll_.plan().change.kafka.empty() && nodes_.size() == spec_->coordinators.size() + spec_->brokers.size();
  if (!done->ok && has_upgraded_all && retries_++ < kMostRetries) {
    next_ = *(retry_at_ = observation.at + kRetryDelay);
    return;
  }
  roll_.version_changed(done->error);
  next_ = observation.at;
}

measure::RollResult RollDriver::result(const cluster::ControlPlane& plane) const {
  using Outcome = measure::RollResult::Outcome;
  Roll roll = roll_;
  roll.refresh(plane);
  measure::RollResult result{.fault = roll.plan().text(),
                             .from = began_,
                             .to = ended_,
                             .nodes = nodes_,
                             .processes = static_cast<std::int64_t>(roll.processes()),
                             .restarted = roll.passed(),
                             .steps = roll.steps(),
                             .waits = roll.waits(),
                             .planned = planned_};
  if (ended_) result.outcome = roll.phase() == Roll::Phase::kCompleted ? Outcome::kCompleted : Outcome::kGaveUp;
  if (result.outcome == Outcome::kCompleted) return result;
  if (!roll.current().empty()) result.node = roll.current().back();
  result.before_restart = !roll.has_stopped_current();
  result.obstacle = roll.obstacle();
  result.waited = ended_.value_or(plane.world().now()) - roll.waiting_since();
  result.reason = "waiting for " + awaited(result.obstacle, spec_->naming());
  return result;
}

}  // namespace kraftsim::scenario
