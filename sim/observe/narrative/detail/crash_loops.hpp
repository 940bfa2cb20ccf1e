// Crash loops: the series of exits that a supervisor's events contain, and how each series ended.
// An exit that a fault caused directly is never part of one.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "sim/observe/measure/supervisor_event.hpp"
#include "sim/observe/narrative/narrative.hpp"

namespace kraftsim::measure {

/// One run of a supervised process that ended without a fault. The pointers refer to the episodes.
struct FailedRun {
  const SupervisorEvent* exit = nullptr;
  const SupervisorEvent* probe = nullptr;  // the probe failure that ended it; null if the process exited by itself
  std::vector<Reason> reasons{};           // of an exit by itself

  [[nodiscard]] Time failed_at() const { return (probe != nullptr ? probe : exit)->at; }
  [[nodiscard]] bool fails_like(const FailedRun& other) const;
};

/// At least two failed runs of one process, without a healthy run between them.
struct CrashLoop {
  std::vector<FailedRun> runs{};
  const SupervisorEvent* given_up = nullptr;
  std::optional<Time> recovered{};  // from then on the process served

  [[nodiscard]] const std::vector<NodeId>& nodes() const { return runs.front().exit->nodes; }
  [[nodiscard]] Time from() const { return runs.front().failed_at(); }
  /// Whether something at this time belongs to one of the loop's failures, rather than to its beginning or recovery.
  [[nodiscard]] bool covers(Time at) const { return at >= from() && (!recovered || at <= runs.back().exit->at); }
};

/// In order of their first failure.
[[nodiscard]] std::vector<CrashLoop> crash_loops(const Narrative& narrative);
/// Whether something that happens to the node at this time belongs to the failures of one of the loops.
[[nodiscard]] bool is_in_loop(const std::vector<CrashLoop>& loops, NodeId node, Time at);

}  // namespace kraftsim::measure
