// The effects and the longer descriptions of the process faults, and the measured GC pauses.
#include "sim/model/faults/fault_process.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <cstdlib>

#include "sim/model/faults/detail/fault_context.hpp"
#include "sim/model/faults/process_control.hpp"

namespace kraftsim::cluster {

std::string CrashFault::text() const {
  std::string said = machine ? "crash machine of " : "crash ";
  said += line(node);
  switch (unsynced_writes()) {
    case Unsynced::kLost: said += machine ? "" : ", unsynced writes lost"; break;
    case Unsynced::kKept: said += machine ? ", unsynced writes kept" : ""; break;
    case Unsynced::kTorn: said += ", last write torn"; break;
    case Unsynced::kSubset: said += ", some unsynced writes kept"; break;
  }
  if (wipe) said += ", disk wiped";
  return said;
}

namespace {

/// " with controller.quorum.fetch.timeout.ms=4000"; empty for none.
std::string with(const NodeChange& change) { return change.empty() ? "" : " with " + change.text(); }

/// When a fault of this length that begins now is over.
Time end_of(const world::World& world, const Span& length) {
  return length == Span() ? kraft::kNever : world.now() + length.fixed();
}

/// The start that another fault or an operator is yet to carry out; time 0 if there is none.
Time pending_start(const world::World& world, NodeId node) {
  const Time planned = world.planned_start(node).value_or(Time{});
  return planned == kraft::kNever ? Time{} : planned;
}

/// The machine loses its page cache and stays down, whether or not its processes run.
void cut_power(FaultContext& context, const CrashFault& fault, const std::vector<NodeId>& nodes) {
  world::World& world = context.world();
  const Time ends = end_of(world, fault.restart_after);
  world.set_power_return(nodes.front(), std::max(ends, world.power_returns(nodes.front())));
  for (const NodeId each : nodes) {
    if (!is_data_client(each) && is_installed(world, each)) context.plane().before_crash(each, fault);
  }
  world.crash(nodes.front(), /*machine=*/true);
  for (const NodeId each : nodes) {
    context.applied().absences.emplace_back(each, world.boot(each));
    world.hold(each);
    if (ends != kraft::kNever && is_installed(world, each))
      world.plan_start(each, std::max(ends, pending_start(world, each)));
  }
}

/// Of a process that is down, SIGTERM cancels or postpones the start that is planned.
void stop_processes(FaultContext& context, const Targets& whom, const Span& restart_after) {
  world::World& world = context.world();
  for (std::vector<NodeId>& nodes : context.sharing(whom)) {
    const Time pending = pending_start(world, nodes.front());
    std::erase_if(nodes, [&](NodeId each) {
      return !world.exists(each) && !world.awaits_restart(each) && !world.lacks_disk(each) && pending == Time{};
    });
    if (nodes.empty()) continue;
    for (const NodeId each : nodes) {
      context.applied().absences.emplace_back(each, world.boot(each) + (world.exists(each) ? 1 : 0));
    }
    shut_down(context.plane(), nodes.front());
    world.plan_start(nodes.front(), std::max(pending, end_of(world, restart_after)));
    context.struck(nodes);
  }
}

}  // namespace

std::string RestartFault::text() const { return "restart " + line(node) + with(change) + ","; }

std::string RestartFault::told(const Telling& of) const {
  if (change.empty()) return of.they("receives SIGTERM", "receive SIGTERM");
  return of.they("receives SIGTERM, is", "receive SIGTERM, are") + " reconfigured" + with(change);
}

void RestartFault::strike(FaultContext& context) const {
  if (change.changes_installation()) {
    // Such a change is also how an operator repairs a node that refuses to start.
    world::World& world = context.world();
    for (const std::vector<NodeId>& nodes : context.sharing(node)) {
      world.plan_start(nodes.front(), std::max(pending_start(world, nodes.front()), end_of(world, restart_after)));
    }
  }
  stop_processes(context, node, restart_after);
  for (const NodeId each : context.applied().nodes) change.apply(context.plane(), each);
}

std::string RestartFault::over(const Telling& of) const { return of.they("restarts", "restart") + with(change); }

std::string ClockFault::text() const {
  if (drift_ppm != 0) return fmt::format("clock of {} drifts by {} ppm", line(node), drift_ppm);
  return fmt::format("clock of {} jumps by {}", line(node), kraft::line(forward - back));
}

std::string ClockFault::told(const Telling& of) const {
  if (drift_ppm != 0) {
    return fmt::format("{} {} us per second", drift_ppm > 0 ? of.clocks("gains", "gain") : of.clocks("loses", "lose"),
                       std::abs(drift_ppm));
  }
  return fmt::format("{} set {} by {}", of.clocks("is", "are"), back > forward ? "back" : "forward",
                     about(std::max(forward, back)));
}

const std::vector<GcPauses>& gc_pauses() {
  using engine::Quantiles;
  using std::chrono::microseconds;
  using std::chrono::milliseconds;
  using std::chrono::seconds;
  // tidy: allow(static) because it is a constant table.
  static const std::vector<GcPauses> kPauses = {
      // Kafka's documentation, LinkedIn: G1, 6 GB heap, p90 21 ms; the shape is a guess (lognormal, sigma 0.68).
      {"g1_6gb", Quantiles::from_points({{500'000, milliseconds(9)},
                                         {900'000, milliseconds(21)},
                                         {990'000, milliseconds(44)},
                                         {999'000, milliseconds(74)}})},
      // JEP 333, SPECjbb with a heap of 128 GB: G1, then ZGC.
      {"g1_128gb", Quantiles::from_points({{500'000, milliseconds(143)},
                                           {950'000, microseconds(316'700)},
                                           {990'000, microseconds(428'100)},
                                           {1'000'000, microseconds(543'800)}})},
      {"zgc", Quantiles::from_points({{500'000, microseconds(1'090)},
                                      {950'000, microseconds(1'380)},
                                      {990'000, microseconds(1'510)},
                                      {1'000'000, microseconds(1'680)}})},
      // CMS's fallback: 8 to 10 s per GB of heap (Lipcon, Cloudera 2011).
      {"full_1gb", Quantiles::uniform(seconds(8), seconds(10))},
      // A model of all of these, not a measurement.
      {"mixture", Quantiles::from_points({{500'000, milliseconds(9)},
                                          {900'000, milliseconds(21)},
                                          {990'000, milliseconds(44)},
                                          {999'000, milliseconds(220)},
                                          {999'001, seconds(8)},
                                          {1'000'000, seconds(10)}})},
  };
  return kPauses;
}

void PauseFault::strike(FaultContext& context) const {
  context.each_running(node,
                       [&](const std::vector<NodeId>& nodes) { context.world().pause(nodes.front(), length.fixed()); });
}

void CrashFault::settle(FaultContext& context) {
  if (unsynced == Unsynced::kSubset && !subset) subset = static_cast<std::uint32_t>(context.rng().next());
  if (unsynced == Unsynced::kTorn && !torn_at) torn_at = static_cast<std::uint32_t>(context.rng().below(kLongWrite));
}

void CrashFault::strike(FaultContext& context) const {
  world::World& world = context.world();
  if (machine) {
    for (std::vector<NodeId>& nodes : context.sharing(node, machine)) {
      std::erase_if(nodes, [&](NodeId each) { return !is_installed(world, each) && !context.plane().is_member(each); });
      if (nodes.empty()) continue;
      cut_power(context, *this, nodes);
      context.struck(nodes);
    }
    for (const NodeId client : context.clients_in_racks(node)) {
      cut_power(context, *this, {client});
      context.applied().clients.push_back(client);
    }
    return;
  }
  const bool restarts = restart_after != Span();
  const auto kill = [&](const std::vector<NodeId>& nodes) {
    for (const NodeId each : nodes) context.plane().before_crash(each, *this);
    world.crash(nodes.front());
    for (const NodeId each : nodes) context.applied().absences.emplace_back(each, world.boot(each));
    if (!restarts) return;
    world.hold(nodes.front());
    world.plan_start(nodes.front(), std::max(pending_start(world, nodes.front()), end_of(world, restart_after)));
  };
  if (!wipe) return context.each_running(node, kill, /*or_awaited=*/restarts);
  // A disk is erased whether or not its process runs.
  for (std::vector<NodeId>& nodes : context.sharing(node)) {
    std::erase_if(nodes, [&](NodeId each) { return !is_installed(world, each); });
    if (nodes.empty()) continue;
    kill(nodes);
    context.struck(nodes);
  }
}

void CrashFault::end(ControlPlane& plane, const AppliedFault& applied) const { end_absence(plane, applied); }

void StopFault::strike(FaultContext& context) const { stop_processes(context, node, restart_after); }

void StopFault::end(ControlPlane& plane, const AppliedFault& applied) const { end_absence(plane, applied); }

void RestartFault::end(ControlPlane& plane, const AppliedFault& applied) const { end_absence(plane, applied); }

void StartFault::strike(FaultContext& context) const {
  const auto is_down = [&](NodeId each) { return !context.world().exists(each); };
  for (const std::vector<NodeId>& nodes : context.sharing(node)) {
    if (!std::ranges::all_of(nodes, is_down)) continue;
    context.world().start(nodes.front());
    context.struck(nodes);
  }
  for (const NodeId client : context.clients_in_racks(node)) {
    if (is_down(client)) context.world().start(client);
  }
}

void ReplaceFault::strike(FaultContext& context) const {
  world::World& world = context.world();
  for (const std::vector<NodeId>& nodes : context.sharing(node)) {
    for (const NodeId each : nodes) context.plane().before_crash(each, {.wipe = true});
    const auto running = std::ranges::find_if(nodes, [&](NodeId each) { return world.exists(each); });
    if (running != nodes.end()) world.crash(*running);
    world.plan_start(nodes.front(), end_of(world, restart_after));
    world.set_power_return(nodes.front(), end_of(world, restart_after));  // it is another machine
    for (const NodeId each : nodes) {
      context.applied().absences.emplace_back(each, world.boot(each));
      world.hold(each);
    }
    context.struck(nodes);
  }
}

void ReplaceFault::end(ControlPlane& plane, const AppliedFault& applied) const { end_absence(plane, applied); }

void SlowCpuFault::set(ControlPlane& plane, NodeId node, const SlowCpuFault* to) {
  plane.world().slow_cpu(node, to == nullptr ? 100 : to->percent);
}

void ClockFault::set(ControlPlane& plane, NodeId node, const ClockFault* to) {
  plane.world().disturb_clock(node, to == nullptr ? std::nullopt : std::optional(to->drift_ppm));
}

void ClockFault::strike(FaultContext& context) const {
  if (!context.plane().reads_wall_clock()) return;
  context.each_process(node, [&](NodeId each) { context.world().jump_clock(each, forward - back); });
}

void ClockFault::end(ControlPlane& plane, const AppliedFault& applied) const {
  for (const NodeId each : applied.nodes) {
    if (plane.world().sharing(each).front() == each) plane.world().jump_clock(each, back - forward);
  }
}

}  // namespace kraftsim::cluster
