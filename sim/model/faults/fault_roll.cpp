// The keys of `rolling_restart`, and its descriptions in results and in the event narrative.
#include "sim/model/faults/fault_roll.hpp"

#include <fmt/format.h>

#include "sim/model/faults/detail/fault_context.hpp"

namespace kraftsim::cluster {
namespace {

std::string with_change(const NodeChange& change) { return change.empty() ? "" : " with " + change.text(); }

}  // namespace

void RollingRestartFault::keys(Keys& keys) {
  keys.targets(kNode, node.targets);
  keys.word<RollOrder>(
      {.name = "order",
       .what = "The order of the restarts. `active_controller_last`: by id, but the current ZooKeeper leader after the "
               "other servers and the current active controller last. `rack`: the same within each rack, one rack "
               "after another. `controllers_first`: all controllers, the active one last, before the brokers, as "
               "Strimzi does."},
      {{"active_controller_last", RollOrder::kActiveControllerLast},
       {"id", RollOrder::kId},
       {"reverse", RollOrder::kReverse},
       {"rack", RollOrder::kRack},
       {"controllers_first", RollOrder::kControllersFirst}},
      order);
  keys.word<RollGate>(
      {.name = "gate",
       .what = "The check before and after each restart. `in_sync`: no partition is under-replicated, or all voters "
               "have caught up. `min_isr`: the restart leaves min.insync.replicas, or a majority of voters, as "
               "Strimzi checks. `port`: the nodes accept connections, as a readiness probe checks. "
               "`controller_port`: the same, but a combined node is checked only at its controller listener."},
      {{"in_sync", RollGate::kInSync},
       {"min_isr", RollGate::kMinIsr},
       {"port", RollGate::kPort},
       {"none", RollGate::kNone},
       {"controller_port", RollGate::kControllerPort}},
      gate);
  keys.duration({.name = "initial_delay",
                 .what = "Time from the start of a process to the first check of the gate, as a readiness probe's "
                         "initialDelaySeconds."},
                initial_delay);
  keys.duration({.name = "wait", .what = "An additional pause after each node but the last has passed the gate."},
                wait);
  keys.duration({.name = "grace",
                 .what = "Time from SIGTERM to SIGKILL. Defaults to the grace period of the node's supervision. A "
                         "node without supervision is not killed by default.",
                 .min = 1},
                grace);
  keys.duration({.name = "downtime", .what = "Time from the exit of a process to its start. Defaults to 0s."},
                downtime);
  keys.duration({.name = "timeout",
                 .what = "The longest wait for a node's shutdown or for a gate, after which the rolling restart gives "
                         "up. By default it waits until the end of the run.",
                 .min = 1},
                timeout);
  keys.word<DownNodes>(
      {.name = "down_nodes",
       .what = "The treatment of target nodes that are down or cannot finish starting. `wait` for them, or `restart` "
               "them first, without the gate. `ignore`: restart them in their turn, and let a port gate check only "
               "the nodes that have been restarted, as a StatefulSet with `podManagementPolicy: Parallel` does."},
      {{"wait", DownNodes::kWait}, {"restart", DownNodes::kRestart}, {"ignore", DownNodes::kIgnore}}, down_nodes);
  keys.word<BlockedNodes>(
      {.name = "blocked_nodes",
       .what = "The treatment of a node that the gate does not allow to stop. `wait` for it. `retry`: go on to other "
               "nodes of the same rank in the order, and check it again after 250 ms, doubling up to 64 s, as Strimzi "
               "does."},
      {{"wait", BlockedNodes::kWait}, {"retry", BlockedNodes::kRetry}}, blocked_nodes);
  keys.targets({.name = "wipe",
                .what = "The nodes that return with an empty disk, as pods with ephemeral storage do "
                        "(not in a migration)."},
               wipe);
  change.keys(keys);
  keys.metadata_version(
      {.name = "metadata_version", .what = "The metadata.version to finalize after the last restart, such as \"3.9\"."},
      metadata_version);
  keys.metadata_version({.name = "release_version",
                         .what = "The release whose features to finalize after the last restart, as `finalize` does."},
                        release_version);
}

std::string RollingRestartFault::text() const {
  return "rolling restart of " + (names_everything(node.targets) ? "all nodes" : line(node)) + with_change(change);
}

std::string RollingRestartFault::told(const Telling& of) const {
  if (step == 0) return of.they("is restarted", "are restarted one at a time") + with_change(change);
  return fmt::format("{} (rolling restart, {} of {})", of.they("receives SIGTERM", "receive SIGTERM"), step, steps);
}

std::string RollingRestartFault::over(const Telling& of) const {
  return of.they("restarts", "restart") + (wipe.empty() || step == 0 ? "" : " with an empty disk") +
         with_change(change);
}

void RollingRestartFault::strike(FaultContext& context) const {
  for (const std::vector<NodeId>& process : context.sharing(node)) context.struck(process);
}

}  // namespace kraftsim::cluster
