// The last step of measuring a run: its events, its timeline and its summary sentence.
// It reads only the recording, and knows nothing of the simulated cluster.
#pragma once

#include "sim/observe/measure/recording.hpp"

namespace kraftsim::measure {

/// The recording's measures with `events`, `story` and `summary`.
[[nodiscard]] Measures narrate(Recording recording);

}  // namespace kraftsim::measure
