// Pilot runs of single failures, which show how long a cluster needs to recover from each and roughly what it costs.
// They decide which failures overlap and where episodes are spent. No estimate includes their outages.
#pragma once

#include "sim/analysis/forecast/episode_run.hpp"
#include "sim/analysis/forecast/sampling.hpp"

namespace kraftsim::forecast {

/// A short and a long failure of one source in one configuration. Other lengths are interpolated.
struct Pilot {
  std::array<double, 2> lengths{};    // in seconds, ascending
  std::array<Outcome, 2> outcomes{};  // of unit 0
  /// Of the other units, if unit 0 is a leader. A follower's failure can cause an election too.
  std::optional<std::array<Outcome, 2>> of_followers{};

  /// The seconds from the start of such a failure until the cluster has settled.
  [[nodiscard]] double settled_after(double length) const;
  /// `leads` is the probability that the failure is of the leader.
  [[nodiscard]] double value(Quantity quantity, double length, double leads) const;
};

/// The pilot runs of a model.
struct Pilots {
  std::vector<std::vector<Pilot>> by_configuration;  // and then by source
  std::vector<Outcome> idle;                         // by configuration

  /// The seconds in which another failure belongs to the same episode.
  [[nodiscard]] double window(std::size_t source, double length) const;
};

/// None if it was interrupted. Throws NoForecast if a cluster is degraded without any failure.
[[nodiscard]] std::optional<Pilots> run_pilots(const Model& model, int jobs, const KeepGoing& keep_going,
                                               const OnRoughYear& on_rough_year);

}  // namespace kraftsim::forecast
