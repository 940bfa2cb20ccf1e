// A cycle is the mean of those between two readings of the sender's next deadline.
#include "sim/run/heartbeat_pace.hpp"

#include <algorithm>

namespace kraftsim::scenario {

using cluster::TimerPhases;
using kraft::Duration;

void HeartbeatPace::begin(model::Cluster& cluster) {
  first_due_.clear();
  TimerPhases probe({}, [&](TimerPhases::Sender sender, Duration, Duration remaining) {
    first_due_[sender] = cluster.world().now() + remaining;
    return std::nullopt;
  });
  cluster.apply_phases(probe);
}

Duration HeartbeatPace::end(model::Cluster& cluster) {
  schedules_.clear();
  TimerPhases probe({}, [&](TimerPhases::Sender sender, Duration period, Duration remaining) {
    const kraft::Time due = cluster.world().now() + remaining;
    const auto first = first_due_.find(sender);
    const Duration elapsed = first == first_due_.end() ? Duration{} : due - first->second;
    const std::int64_t cycles = (elapsed + period / 2) / period;
    schedules_[sender] = {due, cycles > 0 ? elapsed / cycles : period};
    return std::nullopt;
  });
  cluster.apply_phases(probe);
  return probe.longest_heartbeat();
}

TimerPhases::NextHeartbeat HeartbeatPace::resumed_at(kraft::Time now) const {
  return [this, now](TimerPhases::Sender sender, Duration, Duration remaining) -> std::optional<Duration> {
    const auto found = schedules_.find(sender);
    // An overdue heartbeat is unanswered, or belongs to a paused process.
    if (found == schedules_.end() || remaining < Duration{}) return std::nullopt;
    const auto [due, cycle] = found->second;
    return due > now ? due - now : TimerPhases::after_skip(cycle, {}, now - due);
  };
}

}  // namespace kraftsim::scenario
