// Simulates one episode on one configuration, until the cluster has settled or has shown that it will not.
// Every episode begins with a cluster of its own, so the episodes are independent.
#pragma once

#include <functional>

#include "sim/analysis/forecast/model.hpp"

namespace kraftsim::forecast {

using KeepGoing = std::function<bool()>;

/// The time of an episode's first failure in its run.
inline constexpr Duration kEpisodeStart = std::chrono::seconds(5);

/// The time that an episode without failures stands for.
inline constexpr Duration kBackgroundLength = std::chrono::minutes(10);

/// A minute without failures and pauses. It fails as `simulate` does.
[[nodiscard]] std::optional<Outcome> simulate_idle(const Model& model, const Configuration& configuration,
                                                   std::uint64_t seed, const KeepGoing& keep_going);
/// None if it was interrupted. Throws NoForecast if the cluster does not start.
[[nodiscard]] std::optional<Outcome> simulate(const Model& model, const Configuration& configuration,
                                              const std::vector<Failure>& failures, std::uint64_t seed,
                                              const KeepGoing& keep_going);

}  // namespace kraftsim::forecast
