// The World's part of a process's life cycle between exit and readiness: the start-up delay, and the flags that
// decide whether a supervisor may restart it.
#include <algorithm>

#include "sim/model/world/world.hpp"

namespace kraftsim::world {

bool World::is_starting(NodeId node) const { return at(node).start_wanted; }

bool World::exists(NodeId node) const { return at(node).state != ProcessState::kDown || is_starting(node); }

bool World::awaits_restart(NodeId node) const {
  const Process& process = at(node);
  return process.supervised && !process.held && process.state == ProcessState::kDown && !process.start_wanted;
}

void World::hold(NodeId node) {
  for (const NodeId each : sharing(node)) at(each).held = true;
}

void World::plan_start(NodeId node, std::optional<Time> time) {
  for (const NodeId each : sharing(node)) at(each).planned_start = time;
}

bool World::may_start(NodeId node) const { return has_power(node) && planned_start(node).value_or(now_) <= now_; }

void World::set_power_return(NodeId node, Time time) {
  for (const NodeId each : sharing(node, /*machine=*/true)) at(each).power_returns = time;
}

void World::restore_power(NodeId node) {
  if (power_returns(node) > now_) return;
  for (const NodeId each : sharing(node, /*machine=*/true)) at(each).machine_up = true;
}

void World::restart(NodeId node) { launch(node, /*in_place=*/true); }

void World::abort_start(NodeId node) {
  for (const NodeId each : sharing(node)) {
    if (!is_starting(each)) continue;
    at(each).end(now_);
    note_launch(at(each), ProcessChange::Kind::kStartAborted);
  }
}

void World::note_launch(const Process& process, ProcessChange::Kind kind) {
  if (process.supervised || start_delay_ > Duration{}) changes_.push_back({now_, process.node, process.state, kind});
}

void World::pause_start(Process& process, Duration length) {
  const Time from = std::max(now_, process.start_paused_until);
  if (now_ + length <= from) return;
  process.start_paused_until = now_ + length;
  process.starts_at += process.start_paused_until - from;
  push(process.starts_at, StartDue{process.node});
}

void World::mend_start(Process& process) {
  process.start_paused_until = Time{};
  const Time latest = now_ + at_its_pace(process, start_delay_);
  if (process.starts_at <= latest) return;
  process.starts_at = latest;
  push(latest, StartDue{process.node});
}

}  // namespace kraftsim::world
