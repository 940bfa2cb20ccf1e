// RollDriver: runs one cluster::Roll within a run. It records the restart of each process as a fault, so that the
// measures attribute outages to it, and turns the roll's state into a result.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>

#include "sim/model/faults/fault_plan.hpp"
#include "sim/model/faults/roll.hpp"
#include "sim/observe/measure/recorder.hpp"
#include "sim/observe/measure/roll_result.hpp"

namespace kraftsim::scenario {

/// Submits an administrator's request, and returns the id of the operation.
using SubmitChange = std::function<std::uint64_t(const cluster::QuorumChange&)>;

class RollDriver {
 public:
  /// `injected` holds a RollingRestartFault. `planned` is its index among the run's faults.
  RollDriver(const cluster::Injected& injected, std::size_t planned, const cluster::ClusterSpec& spec,
             const world::World& world);

  [[nodiscard]] kraft::Time next_check() const { return next_; }
  void check(cluster::ControlPlane& plane, measure::Recorder& recorder, const SubmitChange& submit);
  void observe(const cluster::Observation& observation);
  void processes_changed(kraft::Time now) { next_ = std::min(next_, now); }
  [[nodiscard]] bool is_over() const { return ended_.has_value(); }
  [[nodiscard]] measure::RollResult result(const cluster::ControlPlane& plane) const;

 private:
  std::size_t record_restart(cluster::FaultAction action, world::World& world, measure::Recorder& recorder);

  cluster::Roll roll_;
  std::vector<cluster::NodeId> nodes_;
  std::size_t planned_;
  const cluster::ClusterSpec* spec_;
  kraft::Time began_;
  kraft::Time next_;
  std::optional<kraft::Time> ended_;
  std::optional<std::size_t> recorded_;  // the recorder's number of the restart in progress
  std::optional<std::uint64_t> operation_;
  std::optional<kraft::Time> retry_at_;  // of the refused change of metadata.version
  int retries_ = 0;
};

}  // namespace kraftsim::scenario
