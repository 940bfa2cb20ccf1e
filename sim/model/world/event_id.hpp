// The identifiers of scheduled events. Observations, traces and timers refer to events by these,
// and so do not depend on the event queue.
#pragma once

#include <cstdint>

namespace kraftsim::engine {

/// Events are numbered in the order of their scheduling; 0 is "the beginning of the run".
using EventId = std::uint64_t;

/// Names one scheduled event, for cancelling it. Default: none.
struct Handle {
  std::uint32_t slot = UINT32_MAX;
  EventId id = 0;
  [[nodiscard]] explicit operator bool() const { return id != 0; }
};

/// A place among events of equal time: behind those scheduled up to `after`, before all later ones, and of those there
/// in order of rank, which counts from 1. So what is scheduled late can happen as if it had been scheduled early.
struct Place {
  EventId after = 0;
  std::uint32_t rank = 1;
};

}  // namespace kraftsim::engine
