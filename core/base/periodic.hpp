// Rescheduling periodic tasks. A host uses it to spread the tasks of nodes that started together over their periods.
// The periods themselves never change.
#pragma once

#include <functional>
#include <optional>
#include <string_view>

#include "core/base/check.hpp"
#include "core/base/time.hpp"

namespace kraft {

/// Returns the delay until a task next runs, which is at most its period, or nothing to keep its schedule.
/// `remaining` is its present delay.
using NextRun = std::function<std::optional<Duration>(std::string_view task, Duration period, Duration remaining)>;

// The tasks with which a controller elects partition leaders by itself.
inline constexpr std::string_view kImbalanceCheckTask = "imbalance check";
inline constexpr std::string_view kUncleanElectionTask = "unclean election";
/// Either of them before Kafka 4.0. Its period begins when a partition needs it, so it must not be spread.
inline constexpr std::string_view kDeferredElectionTask = "deferred election";
inline constexpr std::string_view kFenceCheckTask = "fence check";

/// Moves the deadline `due` of a task, unless the task is not scheduled.
inline void reschedule(Time& due, std::string_view task, Duration period, Time now, const NextRun& next_run) {
  if (due == kNever || period <= Duration::zero()) return;
  const std::optional<Duration> delay = next_run(task, period, due - now);
  if (!delay) return;
  ENSURE(*delay > Duration::zero() && *delay <= period, "a task runs within its period");
  due = now + *delay;
}

}  // namespace kraft
