// Chooses the episodes of a forecast. Schedules cost no simulation, so many are drawn and divided into strata by their
// exposure, and a few of each stratum are kept.
#pragma once

#include "sim/analysis/forecast/episode_run.hpp"

namespace kraftsim::forecast {

/// Makes the pilot runs too. None if it was interrupted. Throws NoForecast.
[[nodiscard]] std::optional<Plan> make_plan(const Model& model, int jobs, const KeepGoing& keep_going);

}  // namespace kraftsim::forecast
