// Supervisor: the service manager of a run. It restarts processes that exit and terminates those that fail a probe.
// A process with NodeSpec::retries_restarts is supervised only from a failed restart until its next start.
// A copyable value; it schedules nothing while no process is supervised.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <vector>

#include "sim/model/faults/fault_plan.hpp"
#include "sim/model/host/control_plane.hpp"
#include "sim/model/spec/supervision_spec.hpp"
#include "sim/observe/measure/recorder.hpp"
#include "sim/observe/measure/supervisor_event.hpp"
#include "sim/run/restart_policy.hpp"

namespace kraftsim::scenario {

class Supervisor {
 public:
  /// Takes charge of the supervised nodes. To be called before the cluster boots.
  void attach(const cluster::ClusterSpec& spec, world::World& world);
  /// Probes begin at `start`, the scenario's time 0, each at a random point of its period.
  void begin(world::World& world, kraft::Time start, std::uint64_t seed);
  /// Ends supervision; pending restarts are dropped.
  void detach(world::World& world);

  void process_changed(const world::ProcessChange& change, world::World& world, measure::Recorder& recorder);
  /// The node has given the reason for its exit, which may still be ahead.
  void exit_reported(kraft::NodeId node, const cluster::Reason& reason, world::World& world,
                     measure::Recorder& recorder);
  /// If the fault has sent SIGTERM, kills the processes that outlast their grace period.
  void fault_injected(const cluster::Injected& fault, world::World& world);
  /// Handles Due::kSupervisor.
  void timer_fired(std::size_t index, cluster::ControlPlane& plane, measure::Recorder& recorder);

 private:
  enum class Task : std::uint8_t { kRestart, kProbe, kProbeTimeout, kStopRemainder, kKill };

  /// One supervised process, with at most one pending task.
  struct Unit {
    std::size_t index = 0;
    std::vector<kraft::NodeId> nodes{};
    std::shared_ptr<const cluster::SupervisionSpec> spec{};
    RestartPolicy policy{};
    std::size_t live_nodes = 0;
    kraft::Time launched{};
    kraft::Duration delay{};  // of the pending or latest restart
    bool restarting = false;  // the supervisor has caused the start that is about to be reported
    bool terminating = false;
    bool failed_probe = false;  // which is why it is terminating
    bool binds_early = false;   // its broker, if that uses KRaft, binds its listeners before it registers
    bool passed_startup = false;
    std::int32_t failures = 0;  // consecutive, of the current probe
    kraft::Time probed_at{};
    Task task{};
    engine::Handle timer{};

    /// The probe that applies now; null if there is none.
    [[nodiscard]] const cluster::ProbeSpec* probe() const;
    [[nodiscard]] measure::SupervisorEvent event(measure::SupervisorEvent::Type type, kraft::Time at) const;
  };

  /// A node whose failed restarts are retried.
  struct Retried {
    bool is_down = false;
    std::optional<kraft::Time> restarted{};  // none: it has not been down
  };

  static void plan(Unit& unit, world::World& world, Task task, kraft::Time at);
  void launched(Unit& unit, world::World& world) const;
  static void exited(Unit& unit, bool unreadable_disk, world::World& world, measure::Recorder& recorder);
  static void restart(Unit& unit, world::World& world, measure::Recorder& recorder);
  static void probe(Unit& unit, cluster::ControlPlane& plane, measure::Recorder& recorder);
  static void probe_passed(Unit& unit, world::World& world);
  static void begin_grace_period(Unit& unit, world::World& world, kraft::Duration grace);
  static void terminate(Unit& unit, cluster::ControlPlane& plane, kraft::Duration grace);

  std::vector<Unit> units_;
  std::map<kraft::NodeId, Retried> retried_;
  std::optional<kraft::Time> probes_from_;
};

}  // namespace kraftsim::scenario
