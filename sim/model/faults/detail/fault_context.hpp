// FaultContext: the interface through which a fault acts. It changes only the world and the disks, so no node is told
// of a fault. It must not know which faults there are, nor the metadata mode.
//
// What happens to a process or a machine happens to all nodes on it, whichever of them the fault names: all are struck.
#pragma once

#include <cstddef>
#include <type_traits>
#include <utility>
#include <vector>

#include "core/base/rng.hpp"
#include "sim/model/host/control_plane.hpp"
#include "sim/model/faults/fault_keys.hpp"
#include "sim/model/faults/applied_fault.hpp"
#include "sim/model/world/world.hpp"

namespace kraftsim::cluster {

class FaultContext {
 public:
  FaultContext(ControlPlane& plane, kraft::Rng& rng, AppliedFault& applied)
      : plane_(plane), rng_(rng), applied_(applied) {}

  [[nodiscard]] ControlPlane& plane() { return plane_; }
  [[nodiscard]] world::World& world() { return plane_.world(); }
  [[nodiscard]] kraft::Rng& rng() { return rng_; }
  [[nodiscard]] AppliedFault& applied() { return applied_; }

  /// The nodes meant, each once, in the order in which they are named.
  [[nodiscard]] std::vector<NodeId> nodes(const std::vector<Target>& targets);
  /// The hosts of the clients in the racks among the targets.
  [[nodiscard]] std::vector<NodeId> clients_in_racks(const Targets& whom);
  /// The targets that name these nodes by their numbers.
  [[nodiscard]] std::vector<Target> by_number(const std::vector<NodeId>& nodes);

  /// Those who live in the processes meant, or with `machine` on the machines: a list for each.
  [[nodiscard]] std::vector<std::vector<NodeId>> sharing(const Targets& whom, bool machine = false);
  /// These were struck.
  void struck(const std::vector<NodeId>& nodes);

  /// Does it to every node meant, in ascending order. Who was struck, `act` says; if it says nothing, all were.
  template <class Act>
  void each(const Targets& whom, Act act) {
    for (const NodeId node : ascending(whom)) {
      if constexpr (std::is_void_v<decltype(act(node))>) {
        act(node);
      } else if (!act(node)) {
        continue;
      }
      applied_.nodes.push_back(node);
    }
  }
  /// Does it once to every process meant, by one of its nodes.
  template <class Act>
  void each_process(const Targets& whom, Act act) {
    for (const std::vector<NodeId>& nodes : sharing(whom)) {
      act(nodes.front());
      struck(nodes);
    }
  }
  /// Does it once to every process meant in which something runs: `act` is given the nodes that do, or are starting.
  /// `or_awaited`: also those that wait for their supervisor to restart them.
  template <class Act>
  void each_running(const Targets& whom, Act act, bool or_awaited = false) {
    for (std::vector<NodeId>& nodes : sharing(whom)) {
      std::erase_if(nodes, [&](NodeId node) {
        return !world().exists(node) && !(or_awaited && world().awaits_restart(node));
      });
      if (nodes.empty()) continue;
      act(nodes);
      struck(nodes);
    }
  }

 private:
  [[nodiscard]] std::vector<NodeId> ascending(const Targets& whom);

  ControlPlane& plane_;
  kraft::Rng& rng_;
  AppliedFault& applied_;
};

/// Starts again who went down by the stroke; not who was started since and went down by something else, or whom another
/// fault keeps down for longer.
void end_absence(ControlPlane& plane, const AppliedFault& applied);

}  // namespace kraftsim::cluster
