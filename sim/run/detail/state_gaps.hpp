// Gaps that concern a cluster's stored state: an assumed feature, the size of the offsets topic, and an empty ensemble.
// Each is reported only if the run depends on it.
#pragma once

#include "sim/observe/measure/recording.hpp"

namespace kraftsim::scenario {

void note_state_gaps(const cluster::ClusterSpec& spec, measure::Recording& recording);

}  // namespace kraftsim::scenario
