// Chooses the episodes of a forecast. Schedules cost no simulation, so many are drawn and divided into strata by their
// exposure, and a few of each stratum are kept.
#pragma once

#include "sim/analysis/forecast/episode_run.hpp"

namespace kraftsim::forecast {

/// What the pilot runs so far suggest for the first configuration. It has no overlapping failures and no intervals.
struct RoughYear {
  std::size_t sources = 0;
  std::size_t all_sources = 0;
  Values values{};  // only kController and kAcksAll
};
/// May be empty. It is called by one thread at a time.
using OnRoughYear = std::function<void(const RoughYear&)>;

/// The plan has no episodes if it was stopped. Throws NoForecast.
[[nodiscard]] Plan make_plan(const Model& model, int jobs, const KeepGoing& keep_going,
                             const OnRoughYear& on_rough_year = {});

}  // namespace kraftsim::forecast
