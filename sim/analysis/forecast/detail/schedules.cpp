// During the window of a rare failure, every source has at least the rate at which all of them together add one more.
// The weight is the likelihood ratio of the true Poisson processes to these.
#include "sim/analysis/forecast/detail/schedules.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <numeric>

#include "core/base/rng.hpp"

namespace kraftsim::forecast {
namespace schedule_draws {
namespace {

constexpr double kHighestLoad = 3;          // the cluster is then free of failures 5 % of the time
constexpr double kMostFailures = 2000;      // that are expected within one window
constexpr std::size_t kMostAttracting = 3;  // failures of an episode that raise the rates

/// Above 0 and below 1.
double uniform(kraft::Rng& rng) { return std::ldexp(static_cast<double>(rng.next() >> 12U) + 0.5, -52); }

std::size_t pick(const std::vector<double>& weights, double total, kraft::Rng& rng) {
  double left = uniform(rng) * total;
  for (std::size_t i = 0; i + 1 < weights.size(); ++i) {
    left -= weights[i];
    if (left < 0) return i;
  }
  return weights.size() - 1;
}

}  // namespace
}  // namespace schedule_draws

Schedules::Schedules(const Model& model, const Pilots& pilots) : model_(model), pilots_(pilots) {
  using namespace schedule_draws;
  constexpr std::uint32_t kSteps = 10'000;
  constexpr std::uint32_t kStep = 1'000'000 / kSteps;
  for (const Source& source : model.sources) {
    const engine::Quantiles& lengths = lengths_.emplace_back(cluster::span_of(source.rate.action).length);
    double mean = 0;
    for (std::uint32_t i = 0; i < kSteps; ++i)
      mean += pilots.window(sources_.size(), in_seconds(lengths.quantile(i * kStep + kStep / 2))) / kSteps;
    rates_.push_back(source.per_second());
    sources_.push_back(
        {.name = source.name, .per_year = rates_.back() * in_seconds(scenario::kYear), .mean_window = mean});
    total_rate_ += rates_.back();
    load_ += rates_.back() * mean;
  }
  const auto load_of = [](const SourceSummary& source) { return source.per_year * source.mean_window; };
  if (load_ > kHighestLoad) {
    throw NoForecast(
        fmt::format("the failure rates are so high that episodes would never end: expected at most {} failures in "
                    "progress on average, got {:.3g}, most of them '{}'. "
                    "Check the units, or simulate such a cluster with 'kraftsim run'",
                    kHighestLoad, load_, std::ranges::max(sources_, {}, load_of).name));
  }
  if (const SourceSummary longest = std::ranges::max(sources_, {}, &SourceSummary::mean_window);
      longest.mean_window * total_rate_ > kMostFailures) {
    throw NoForecast(
        fmt::format("the failure rates are too high for episodes: expected at most {} other failures during one '{}', "
                    "got {:.0f}. Leave out frequent, harmless ones",
                    kMostFailures, longest.name, longest.mean_window * total_rate_));
  }
}

Episode Schedules::draw(std::uint64_t number) const {
  using namespace schedule_draws;
  kraft::Rng rng = kraft::Rng::stream(static_cast<std::uint64_t>(model_.settings.seed),
                                      static_cast<std::int64_t>(number), "episode");
  const auto count = static_cast<double>(rates_.size());
  Episode episode;
  double now = 0;
  double rolls_until = 0;
  std::vector<std::pair<double, double>> attracting;  // the end and the length of each such window
  const auto add = [&](std::size_t source, bool attracts) {
    const std::size_t unit = rng.below(model_.sources[source].units);
    const Duration length = ceil<std::chrono::milliseconds>(lengths_[source].sample(rng));
    const double window = pilots_.window(source, in_seconds(length));
    episode.window = std::max(episode.window, now + window);
    if (attracts && attracting.size() < kMostAttracting) attracting.emplace_back(now + window, window);
    if (model_.sources[source].is_roll()) {
      if (now < rolls_until) return;  // rolling restarts never overlap, and one can wait for other failures
      rolls_until = episode.window + window;
    }
    episode.failures.push_back({.source = source, .unit = unit, .at = from_seconds(now), .length = length});
  };

  std::vector<double> proposed(rates_.size());
  std::ranges::transform(rates_, proposed.begin(), [&](double rate) { return (3 / count + rate / total_rate_) / 4; });
  const std::size_t first = pick(proposed, 1, rng);
  episode.weight = sources_[first].per_year * std::exp(-load_) / proposed[first];
  add(first, true);
  while (now < episode.window) {
    double until = episode.window;
    double least = 0;
    for (const auto& [end, length] : attracting) {
      if (end <= now) continue;
      until = std::min(until, end);
      least = std::max(least, 1 / (count * length));
    }
    std::ranges::transform(rates_, proposed.begin(), [&](double rate) { return std::max(rate, least); });
    const double total = std::accumulate(proposed.begin(), proposed.end(), 0.0);
    const double next = std::min(until, now - std::log(uniform(rng)) / total);
    episode.weight *= std::exp((total - total_rate_) * (next - now));
    now = next;
    if (now == until) continue;
    const std::size_t source = pick(proposed, total, rng);
    episode.weight *= rates_[source] / proposed[source];
    add(source, proposed[source] > 2 * rates_[source]);
  }
  return episode;
}

}  // namespace kraftsim::forecast
