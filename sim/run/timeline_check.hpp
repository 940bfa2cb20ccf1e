// The consistency check of a run's timeline, which the swarm applies to a fixed fraction of its seeds.
// An error is a defect of the simulator's measurements, not of the simulated protocol.
#pragma once

#include "sim/run/run.hpp"

namespace kraftsim::scenario {

/// Turns a pass into a failed assertion if the time, count or cause of an entry is impossible.
void check_timeline(RunResult& run);

}  // namespace kraftsim::scenario
