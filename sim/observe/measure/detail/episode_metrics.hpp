// The measures that are sums, maxima or lists of episodes.
// They cover every episode, including those that the timeline merges or omits.
#pragma once

#include "sim/observe/measure/causes/episodes.hpp"
#include "sim/observe/measure/measures.hpp"

namespace kraftsim::measure {

void measure_episodes(const Episodes& episodes, bool is_supervised, Time end, Measures& measures);

}  // namespace kraftsim::measure
