// The background: harm that needs no failure, because of packet loss, frequent pauses or the tails of latencies.
// Episodes without a failure estimate it. This decides whether it can occur, and bounds what those episodes miss.
#pragma once

#include "sim/analysis/forecast/model.hpp"

namespace kraftsim::forecast {

/// The most that one event which a sample of this length lacks can add to a year. It is zero for a quantity that the
/// background cannot affect. `idle` is the result of simulate_idle.
[[nodiscard]] Values unseen_background(const Configuration& configuration, const Settings& settings,
                                       const Outcome& idle, Duration sample);

}  // namespace kraftsim::forecast
