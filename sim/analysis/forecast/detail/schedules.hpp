// Draws the failures of episodes, with far more overlaps than the rates give, and the weights that correct for that.
// An episode is a busy period of an M/G/infinity queue whose service times are the windows of the failures.
#pragma once

#include "sim/analysis/forecast/detail/pilots.hpp"

namespace kraftsim::forecast {

/// The mean of a quantity times `Episode::weight`, over many draws, is the quantity's yearly total.
class Schedules {
 public:
  /// The arguments must outlive it. Throws NoForecast if the cluster would hardly ever be free of failures.
  Schedules(const Model& model, const Pilots& pilots);

  /// The same number gives the same episode.
  [[nodiscard]] Episode draw(std::uint64_t number) const;
  [[nodiscard]] const std::vector<SourceSummary>& sources() const { return sources_; }
  /// The mean number of failures in progress.
  [[nodiscard]] double load() const { return load_; }

 private:
  const Model& model_;
  const Pilots& pilots_;
  std::vector<engine::Quantiles> lengths_;  // by source
  std::vector<double> rates_;               // likewise, per second
  std::vector<SourceSummary> sources_;
  double total_rate_ = 0;
  double load_ = 0;
};

}  // namespace kraftsim::forecast
