// ConditionWait: one wait for a cluster::Condition, for a conditional fault or for Simulation::run_until.
// It only reads the cluster. Its owner reports changes to it, and calls `check` at the time that it asks for.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "sim/model/faults/health.hpp"
#include "sim/model/spec/condition.hpp"
#include "sim/observe/measure/recorder.hpp"

namespace kraftsim::scenario {

/// Whether a condition can become true or false because of this.
[[nodiscard]] bool affects_conditions(const cluster::Fact& fact);

class ConditionWait {
 public:
  enum class Status : std::uint8_t { kWaiting, kMet, kTimedOut };

  /// The wait begins `now`. `spec` must outlive it.
  ConditionWait(cluster::Condition condition, const cluster::ClusterSpec& spec, kraft::Time now);

  /// A process has changed its state, or something that `affects_conditions` was observed.
  void cluster_changed(kraft::Time now);
  [[nodiscard]] kraft::Time next_check() const { return next_; }
  Status check(const cluster::ControlPlane& plane, const measure::Recorder& recorder);

  [[nodiscard]] const cluster::Condition& condition() const { return condition_; }
  /// The finding of the last check: "the sum is 12", "it does not hold for broker 2".
  [[nodiscard]] const std::string& reading() const { return reading_; }

 private:
  [[nodiscard]] bool metric_holds(const cluster::ControlPlane& plane);
  [[nodiscard]] bool state_holds(const cluster::ControlPlane& plane, const measure::Recorder& recorder);

  cluster::Condition condition_;
  const cluster::ClusterSpec* spec_;
  bool scans_partitions_;
  kraft::Duration interval_;
  kraft::Time deadline_;
  kraft::Time next_;
  kraft::Time checked_;
  kraft::Time changed_;
  std::optional<kraft::Time> holds_since_;
  cluster::QuorumHealth quorum_;
  std::string reading_;
};

}  // namespace kraftsim::scenario
