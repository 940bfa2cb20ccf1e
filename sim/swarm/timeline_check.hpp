// The consistency check of a run's timeline, which the swarm applies to a fixed fraction of its seeds.
// An error is a defect of the simulator's measurements, not of the simulated protocol.
#pragma once

#include <optional>
#include <string>

#include "sim/measure/measures.hpp"

namespace kraftsim::scenario {

/// The first entry whose time, count or cause is impossible.
[[nodiscard]] std::optional<std::string> timeline_error(const measure::Measures& measures);

}  // namespace kraftsim::scenario
