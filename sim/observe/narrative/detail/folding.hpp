// Folding: marks the events that only repeat another one, so that the timeline shows them once.
// No event is removed, so counts and causes stay complete.
#pragma once

#include <vector>

#include "sim/observe/measure/entry.hpp"
#include "sim/observe/narrative/detail/crash_loops.hpp"

namespace kraftsim::measure {

/// Folds the events that repeat a crash loop's failures into the loop's event. `events` are in order of time, on the
/// simulation's clock.
void fold_crash_loops(std::vector<Entry>& events, const std::vector<CrashLoop>& loops);
/// In a run with many faults, folds the brief ones without an effect into the first such occurrence of the same fault.
void fold_brief_faults(std::vector<Entry>& events);
/// Folds the stalls of producers or consumers into the slow period that they are a part of.
void fold_slow_periods(std::vector<Entry>& events);

}  // namespace kraftsim::measure
