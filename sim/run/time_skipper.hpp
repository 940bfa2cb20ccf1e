// TimeSkipper: skips the time in which a settled cluster would only repeat itself ("skip_settled").
//
// It first suspends the data plane, and later the control plane too. Both resume shortly before the next scheduled
// change, and at once on any other. It decides from the simulated state alone, so stepping and forks agree with `run`.
#pragma once

#include <functional>
#include <vector>

#include "core/base/rng.hpp"
#include "sim/model/cluster.hpp"
#include "sim/model/world/reseed.hpp"
#include "sim/observe/measure/measures.hpp"
#include "sim/run/heartbeat_pace.hpp"
#include "sim/scenario/scenario.hpp"

namespace kraftsim::scenario {

/// A copyable value. The control plane is suspended only while the data plane is.
class TimeSkipper {
 public:
  /// What a check needs to know of the run.
  struct RunState {
    bool awaits_condition = false;
    std::function<bool(Time)> may_cut_power_by;  // it needs the unflushed writes of the time before it
    std::function<std::vector<measure::Pending>()> pending;
  };

  /// Stays inactive unless the scenario asks for skipping and allows it. `spec` must outlive it.
  void begin(const Scenario& scenario, const cluster::ClusterSpec& spec, world::World& world, Time start,
             std::uint64_t seed);
  [[nodiscard]] bool is_active() const { return spec_ != nullptr; }
  [[nodiscard]] bool is_control_suspended() const { return !gaps_.empty() && gaps_.back().to == kraft::kNever; }
  void reseed(const engine::Reseed& reseed) { reseed.apply(rng_); }

  // These require that it is active.
  /// The cluster is about to change, or has just changed.
  void disturb(model::Cluster& cluster);
  /// Nothing more is skipped.
  void end(model::Cluster& cluster);
  void before_due(std::uint32_t kind, model::Cluster& cluster);
  /// `faults`: the number that have been injected.
  void after_event(const std::vector<cluster::Observation>& observations, std::size_t faults, model::Cluster& cluster);
  /// Handles Due::kSkip.
  void check(model::Cluster& cluster, const RunState& run);
  /// The facts that the present suspension has yet to report.
  [[nodiscard]] std::vector<cluster::RecordsFailed> unreported(const model::Cluster& cluster) const;
  /// Adds the skipped time and commit latencies that represent it, and marks the latencies that are lower bounds.
  void complete(const model::Cluster& cluster, measure::Measures& measures) const;

 private:
  /// A suspension, and the steady time before it that represents it.
  struct Gap {
    Time sample_from{};
    Time sample_to{};
    Time from{};
    Time to = kraft::kNever;
  };

  [[nodiscard]] bool is_data_suspended() const { return !data_gaps_.empty() && data_gaps_.back().to == kraft::kNever; }
  [[nodiscard]] std::vector<world::ThreadOf> control_threads() const;
  void check_at(world::World& world, Time at);
  /// These return the time of the next check.
  [[nodiscard]] Time suspend_data(model::Cluster& cluster, const RunState& run);
  [[nodiscard]] Time suspend_control(model::Cluster& cluster, const RunState& run);
  void resume_control(model::Cluster& cluster);
  /// The first run since the last change of one of the controller's periodic elections.
  [[nodiscard]] Time next_election(model::Cluster& cluster) const;

  const cluster::ClusterSpec* spec_ = nullptr;
  kraft::Rng rng_{0};
  Duration least_sample_{};
  Duration longest_retry_{};
  Time last_round_at_ = Time::min();  // of an election
  Duration longest_timeout_{};
  Duration longest_wait_{};
  Time start_{};
  Time first_check_{};
  engine::Handle timer_{};
  Time timer_at_ = kraft::kNever;
  std::size_t faults_ = 0;
  // ---- since the last change ----
  Time disturbed_at_{};
  Time sampled_since_ = kraft::kNever;
  std::vector<Duration> busy_before_sample_;  // World::link_busy_times
  Time confirmed_at_ = kraft::kNever;         // the control plane was found settled
  HeartbeatPace heartbeats_;
  Time data_resumes_at_ = kraft::kNever;
  Time control_resumes_at_ = kraft::kNever;
  // ---- of the whole run ----
  std::vector<Gap> data_gaps_;
  std::vector<Gap> gaps_;  // of the control plane
};

}  // namespace kraftsim::scenario
