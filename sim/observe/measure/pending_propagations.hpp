// Metadata changes that have not reached every live broker when a run ends. They are the slowest ones, so leaving them
// out would make a broker that never catches up look better than one that does.
#pragma once

#include <span>

#include "sim/observe/measure/measures.hpp"

namespace kraftsim::measure {

/// Adds a lower bound for each overdue change. `commits` and `began` are times of the simulation's clock.
inline void add_pending_propagations(std::span<const Time> commits, Time began, Measures& measures) {
  // Before KIP-1166 a healthy broker learns of a commit up to one Fetch wait, 500 ms, later.
  constexpr Duration kOverdue = std::chrono::seconds(1);
  for (const Time commit : commits) {
    const Time committed = commit - began.time_since_epoch();
    const Duration waited = measures.end - committed;
    if (commit < began || waited < kOverdue) continue;
    measures.propagations.push_back({.committed = committed, .took = waited, .pending = true});
  }
}

}  // namespace kraftsim::measure
