// Adds the scenario's background pauses and the recovery model to the cluster's reaction time.
#include "sim/analysis/assess/timing.hpp"

#include <algorithm>

#include "sim/model/spec/recovery_spec.hpp"
#include "sim/run/reaction_time.hpp"

namespace kraftsim::assess {

using scenario::round_up_to_ten_seconds;

Duration longest_pause(const cluster::ClusterSpec& spec) {
  return spec.pauses.empty() ? Duration{} : std::ranges::max(spec.pauses, {}, &cluster::PauseSpec::length).length;
}

Timing derive_timing(const cluster::ClusterSpec& spec) {
  Timing timing;
  timing.noise = 2 * std::min(longest_pause(spec), kLongestFailure / 4);
  const Duration needed = round_up_to_ten_seconds(scenario::reaction_time(spec) + timing.noise);
  timing.failure = std::min(needed, kLongestFailure);
  timing.is_capped = needed > kLongestFailure;
  timing.detection = std::min(scenario::fencing_time(spec), timing.failure);

  const Duration downtime = timing.detection + timing.failure;
  const Duration allowance = cluster::recovery_allowance(spec, downtime, /*wiped=*/true).value_or(Duration{});
  // Clients may hold stale metadata for five minutes, and Kubernetes backs off for as long.
  const Duration slack = timing.failure + std::chrono::minutes(5);
  timing.recovery = round_up_to_ten_seconds(std::min(allowance, kLongestRecovery - slack) + slack);
  return timing;
}

}  // namespace kraftsim::assess
