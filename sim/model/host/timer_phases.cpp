// A timer's stream is named after its node, its client and its task.
#include "sim/model/host/timer_phases.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "core/base/rng.hpp"

namespace kraftsim::cluster {

TimerPhases TimerPhases::after_restarts() const {
  return {kraft::Rng::stream(seed_, 0, "later timer phases").next(),
          {.heartbeats = true, .longest_task = kShortPeriod}};
}

std::optional<kraft::Duration> TimerPhases::heartbeat(Sender sender, kraft::Duration period,
                                                      kraft::Duration remaining) {
  if (period <= kraft::Duration::zero() || !(heartbeats_ || selection_.heartbeats)) return std::nullopt;
  longest_heartbeat_ = std::max(longest_heartbeat_, period);
  return heartbeats_ ? heartbeats_(sender, period, remaining) : draw(sender.first, sender.second, "heartbeat", period);
}

kraft::Duration TimerPhases::after_skip(kraft::Duration period, kraft::Duration remaining, kraft::Duration skipped) {
  return remaining > skipped ? std::min(period, remaining - skipped) : period - (skipped - remaining) % period;
}

kraft::NextRun TimerPhases::tasks(kraft::NodeId node, std::size_t index) const {
  if (tasks_) return tasks_;
  return [this, node, index](std::string_view task, kraft::Duration period, kraft::Duration) {
    const bool is_selected = period <= selection_.longest_task && task != kraft::kDeferredElectionTask;
    return is_selected ? std::optional(draw(node, index, task, period)) : std::nullopt;
  };
}

kraft::Duration TimerPhases::draw(kraft::NodeId node, std::size_t index, std::string_view timer,
                                  kraft::Duration period) const {
  kraft::Rng rng = kraft::Rng::stream(seed_, node.value(), fmt::format("phase of {} {}", timer, index));
  return period - rng.between(kraft::Duration::zero(), period);
}

}  // namespace kraftsim::cluster
