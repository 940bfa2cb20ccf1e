// Shortens the part of a generated ZooKeeper scenario that follows its faults.
// Topic creations cause most events of a run, and exercise nothing new once the cluster has recovered.
#pragma once

#include "core/base/time.hpp"
#include "sim/support/document.hpp"

namespace kraftsim::scenario {

struct TailTimes {
  kraft::Duration planned_duration;  // before it was extended for rolling restarts and conditional faults
  kraft::Duration timeout;           // of ZooKeeper sessions
  kraft::Duration to_recover;        // the bound of the scenario's liveness expectation
};

/// Stops the topic load shortly after the last fault, and ends the run once the liveness expectation is decided.
/// The rate of the load is lowered if it would create too many topics; otherwise the run is unchanged until it stops.
void trim_tail(Document& document, const TailTimes& times);

}  // namespace kraftsim::scenario
