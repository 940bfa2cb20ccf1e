// The next process is chosen again at every check, so the order follows changes of leadership.
#include "sim/model/faults/roll.hpp"

#include <algorithm>
#include <chrono>
#include <iterator>
#include <tuple>
#include <utility>

#include "sim/model/faults/fault_process.hpp"
#include "sim/model/faults/process_control.hpp"
#include "sim/model/spec/supervision_spec.hpp"

namespace kraftsim::cluster {
namespace {

constexpr Duration kGateCheckEvery = std::chrono::milliseconds(100);
constexpr Duration kFirstRetry = std::chrono::milliseconds(250);
constexpr Duration kLastRetry = std::chrono::seconds(64);

/// 2 for the process of the active controller, 1 for that of another quorum leader, else 0.
int leadership_rank(const std::vector<NodeId>& process, const NodeHealth& nodes) {
  int rank = 0;
  for (const NodeId node : process) {
    if (nodes.state(node).is_active_controller) return 2;
    if (!nodes.state(node).led_voters.empty()) rank = 1;
  }
  return rank;
}

}  // namespace

Roll::Roll(RollingRestartFault plan, const std::vector<NodeId>& nodes, const ClusterSpec& spec,
           const world::World& world)
    : plan_(std::move(plan)),
      spec_(&spec),
      gate_(plan_.gate, plan_.down_nodes == DownNodes::kIgnore ? std::vector<NodeId>() : nodes, spec) {
  for (const NodeId node : nodes) {
    if (world.sharing(node).front() == node) remaining_.push_back(node);
  }
  for (const Target& target : plan_.wipe) {
    for (const NodeId node : fixed_nodes(target, spec).value_or(std::vector<NodeId>())) {
      std::ranges::copy(world.sharing(node), std::inserter(wiped_, wiped_.end()));
    }
  }
  processes_ = remaining_.size();
  enter(Phase::kBefore, world.now());
}

const NodeSpec& Roll::spec_of(NodeId node) const {
  return *std::ranges::find(is_broker(node) ? spec_->brokers : spec_->coordinators, node, &NodeSpec::id);
}

void Roll::enter(Phase phase, Time now) {
  phase_ = phase;
  since_ = obstacle_since_ = now;
  obstacle_ = first_of_kind_ = longest_ = {};
  longest_for_ = {};
}

bool Roll::is_held_up(Obstacle obstacle, Time now) {
  if (now - obstacle_since_ > longest_for_) {
    longest_for_ = now - obstacle_since_;
    longest_ = first_of_kind_;
  }
  if (obstacle.kind != obstacle_.kind || (obstacle.partitions == 0 && obstacle.nodes != obstacle_.nodes)) {
    obstacle_since_ = now;
    first_of_kind_ = obstacle;
  }
  obstacle_ = std::move(obstacle);
  if (obstacle_ && plan_.timeout > Duration{} && now >= since_ + plan_.timeout) phase_ = Phase::kGaveUp;
  return static_cast<bool>(obstacle_);
}

void Roll::record_wait(bool before_restart, Time now) {
  waits_.push_back(
      {.node = current_.back(), .before_restart = before_restart, .from = since_, .to = now, .obstacle = longest_});
}

bool Roll::needs_revival(const world::World& world, const NodeHealth& nodes, NodeId process) const {
  return plan_.down_nodes == DownNodes::kRestart && std::ranges::any_of(world.sharing(process), [&](NodeId node) {
           const Obstacle::Kind kind = nodes.listening(node).kind;
           return kind == Obstacle::Kind::kDown || kind == Obstacle::Kind::kStarting;
         });
}

std::vector<NodeId> Roll::next_processes(const world::World& world, const NodeHealth& nodes) const {
  const bool by_role = plan_.order != RollOrder::kId && plan_.order != RollOrder::kReverse;
  const auto group = [&](NodeId process) {
    const std::vector<NodeId>& members = world.sharing(process);
    const int rank = by_role ? leadership_rank(members, nodes) : 0;
    return std::tuple(!needs_revival(world, nodes, process),
                      plan_.order == RollOrder::kRack ? spec_of(members.back()).rack : std::nullopt,
                      rank == 2 && plan_.order != RollOrder::kControllersFirst, by_role && is_broker(process), rank);
  };
  const auto first = group(std::ranges::min(remaining_, {}, group));
  std::vector<NodeId> next;
  std::ranges::copy_if(remaining_, std::back_inserter(next), [&](NodeId process) { return group(process) == first; });
  std::ranges::sort(next);
  if (plan_.order == RollOrder::kReverse) std::ranges::reverse(next);
  if (plan_.blocked_nodes == BlockedNodes::kWait) next.erase(next.begin() + 1, next.end());
  return next;
}

Obstacle Roll::check_current(const ControlPlane& plane, const NodeHealth& nodes) {
  const world::World& world = plane.world();
  const NodeId process = current_.front();
  if (needs_revival(world, nodes, process)) return {};
  if (plan_.down_nodes != DownNodes::kIgnore && !process_exists(world, process) && !world.awaits_restart(process))
    return nodes.listening(current_.back());
  return gate_.before(plane, nodes, current_);
}

Obstacle Roll::check_before(const ControlPlane& plane) {
  const world::World& world = plane.world();
  const NodeHealth nodes(plane);
  const std::vector<NodeId> next = next_processes(world, nodes);
  Obstacle obstacle = obstacle_ ? obstacle_ : Obstacle{.kind = Obstacle::Kind::kWait};
  for (const NodeId process : next) {
    Retry& retry = retries_[process];
    if (world.now() < retry.due) continue;
    current_ = world.sharing(process);
    obstacle = check_current(plane, nodes);
    if (!obstacle || plan_.blocked_nodes == BlockedNodes::kWait) break;
    // After its last attempt, the operator starts over in another reconciliation.
    retry.delay = retry.delay == kLastRetry ? kFirstRetry : std::max(kFirstRetry, 2 * retry.delay);
    retry.due = world.now() + retry.delay;
  }
  if (std::ranges::count(next, current_.front()) == 0) current_ = world.sharing(next.front());
  return obstacle;
}

Obstacle Roll::check_after(const ControlPlane& plane) {
  const world::World& world = plane.world();
  const NodeHealth nodes(plane);
  const auto is_serving = [&](NodeId node) { return !nodes.serving(node); };
  if (!steps_.back().serving && std::ranges::all_of(current_, is_serving)) steps_.back().serving = world.now();
  if (world.now() < since_ + plan_.initial_delay) return {.kind = Obstacle::Kind::kWait};
  // The gate cannot open while other nodes are down, and the next step restarts one of those.
  const auto is_down = [&](NodeId process) { return needs_revival(world, nodes, process); };
  return std::ranges::any_of(remaining_, is_down) ? Obstacle() : gate_.after(plane, nodes, current_);
}

void Roll::begin_restart(ControlPlane& plane) {
  const Time now = plane.world().now();
  record_wait(/*before_restart=*/true, now);
  std::erase(remaining_, current_.front());
  std::optional<Duration> grace;
  if (const auto& supervision = spec_of(current_.back()).supervision) grace = supervision->grace;
  if (plan_.grace > Duration{}) grace = plan_.grace;
  restart_.emplace(current_.front(), grace);
  for (const NodeId node : current_) {
    plan_.change.apply(plane, node);
    if (wipes_current()) plane.before_crash(node, {.wipe = true});
  }
  steps_.push_back({.node = current_.back(), .stopped = now});
  enter(Phase::kRestart, now);
}

Roll::Action Roll::continue_restart(ControlPlane& plane) {
  const Time now = plane.world().now();
  const auto downtime = [this] { return plan_.downtime; };
  NodeRestart::Action action = restart_->advance(plane, downtime);
  if (action == NodeRestart::Action::kExited) {
    enter(Phase::kRestart, now);
    action = restart_->advance(plane, downtime);
  }
  switch (action) {
    case NodeRestart::Action::kSignalled: return Action::kSignalled;
    case NodeRestart::Action::kKilled: steps_.back().killed = true; return Action::kKilled;
    case NodeRestart::Action::kStarted:
      steps_.back().started = now;
      enter(Phase::kAfter, now);
      return Action::kStarted;
    case NodeRestart::Action::kExited:
    case NodeRestart::Action::kNone: break;
  }
  const std::vector<NodeId> node{current_.back()};
  if (restart_->deadline() != kraft::kNever && now < restart_->deadline()) {
    // The grace period and the downtime end by themselves, so the timeout does not apply to them.
    obstacle_ = {.kind = restart_->has_exited() ? Obstacle::Kind::kDowntime : Obstacle::Kind::kShutdown, .nodes = node};
  } else {
    const auto absence = plane.world().has_power(node.front()) ? Obstacle::Kind::kDown : Obstacle::Kind::kNoPower;
    is_held_up({.kind = restart_->has_exited() ? absence : Obstacle::Kind::kShutdown, .nodes = node}, now);
  }
  return Action::kNone;
}

Roll::Action Roll::advance(ControlPlane& plane) {
  const Time now = plane.world().now();
  if (plan_.timeout > Duration{} && now >= since_ + plan_.timeout) gate_.invalidate();
  if (phase_ == Phase::kAfter) {
    if (is_held_up(check_after(plane), now)) return Action::kNone;
    if (plan_.gate != RollGate::kNone) record_wait(/*before_restart=*/false, now);
    passed_.push_back(current_.back());
    if (plan_.down_nodes == DownNodes::kIgnore) {
      for (const NodeId node : current_) gate_.add_target(node);
    }
    if (remaining_.empty()) {
      current_.clear();
      enter(plan_.finalization().metadata_version.empty() ? Phase::kCompleted : Phase::kMetadataVersion, now);
      if (phase_ == Phase::kCompleted) return Action::kNone;
      obstacle_ = {.kind = Obstacle::Kind::kMetadataVersion};
      return Action::kChangeMetadataVersion;
    }
    enter(Phase::kWait, now);
    obstacle_ = {.kind = Obstacle::Kind::kWait};
  }
  if (phase_ == Phase::kWait) {
    if (now < since_ + plan_.wait) return Action::kNone;
    restart_.reset();
    enter(Phase::kBefore, now);
  }
  if (phase_ == Phase::kBefore) {
    if (is_held_up(check_before(plane), now)) return Action::kNone;
    begin_restart(plane);
  }
  return phase_ == Phase::kRestart ? continue_restart(plane) : Action::kNone;
}

Time Roll::next_check(Time now) const {
  if (is_over() || phase_ == Phase::kMetadataVersion) return kraft::kNever;
  if (phase_ == Phase::kWait) return since_ + plan_.wait;
  Time next = now + kGateCheckEvery;
  const auto consider = [&](Time deadline) { next = deadline > now ? std::min(next, deadline) : next; };
  consider(since_ + plan_.timeout);
  if (restart_) consider(restart_->deadline());
  return next;
}

void Roll::version_changed(const std::string& error) {
  phase_ = error.empty() ? Phase::kCompleted : Phase::kGaveUp;
  obstacle_ = error.empty() ? Obstacle() : Obstacle{.kind = Obstacle::Kind::kMetadataVersion, .error = error};
}

void Roll::refresh(const ControlPlane& plane) {
  gate_.invalidate();
  if (phase_ == Phase::kBefore) {
    const std::map<NodeId, Retry> retries = std::exchange(retries_, {});
    obstacle_ = check_before(plane);
    retries_ = retries;
  }
  if (phase_ == Phase::kAfter) obstacle_ = check_after(plane);
}

}  // namespace kraftsim::cluster
