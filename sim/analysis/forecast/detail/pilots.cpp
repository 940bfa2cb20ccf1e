// The time to settle is that after a failure of the leader, where a source has one, because that takes longest.
#include "sim/analysis/forecast/detail/pilots.hpp"

#include <algorithm>
#include <mutex>
#include <ranges>

#include "sim/support/workers.hpp"

namespace kraftsim::forecast {
namespace {

/// Never falls with the length.
double interpolate(const std::array<double, 2>& lengths, double at_short, double at_long, double length) {
  if (lengths[1] <= lengths[0] || at_long <= at_short) return std::max(at_short, at_long);
  return at_short + (at_long - at_short) * std::max(0.0, length - lengths[0]) / (lengths[1] - lengths[0]);
}

void add_source(const Source& source, const Pilot& pilot, RoughYear& year) {
  constexpr std::uint32_t kSteps = 20;
  constexpr std::uint32_t kStep = 1'000'000 / kSteps;
  const engine::Quantiles lengths = cluster::span_of(source.rate.action).length;
  const double per_step = source.per_second() * in_seconds(scenario::kYear) / kSteps;
  for (std::uint32_t i = 0; i < kSteps; ++i) {
    const double length = in_seconds(lengths.quantile(i * kStep + kStep / 2));
    for (const Quantity quantity : {kController, kAcksAll})
      year.values[quantity] += per_step * pilot.value(quantity, length, 1 / static_cast<double>(source.units));
  }
  ++year.sources;
}

}  // namespace

double Pilot::settled_after(double length) const {
  return length + std::max(0.0, interpolate(lengths, outcomes[0].settled_after - lengths[0],
                                            outcomes[1].settled_after - lengths[1], length));
}

double Pilot::value(Quantity quantity, double length, double leads) const {
  const auto of = [&](const std::array<Outcome, 2>& runs) {
    return interpolate(lengths, runs[0].values[quantity], runs[1].values[quantity], length);
  };
  return of_followers ? leads * of(outcomes) + (1 - leads) * of(*of_followers) : of(outcomes);
}

double Pilots::window(std::size_t source, double length) const {
  constexpr double kLongestMargin = 20;
  double settled = length;
  for (const std::vector<Pilot>& pilots : by_configuration)
    settled = std::max(settled, pilots[source].settled_after(length));
  return settled + (settled - length) / 4 + std::min(kLongestMargin, settled);
}

std::optional<Pilots> run_pilots(const Model& model, int jobs, const KeepGoing& keep_going,
                                 const OnRoughYear& on_rough_year) {
  constexpr std::array<std::uint32_t, 2> kQuantiles{200'000, 980'000};
  const auto seed = static_cast<std::uint64_t>(model.settings.seed);
  Pilots pilots;
  for (const Configuration& configuration : model.configurations) {
    const std::optional<Outcome> idle = simulate_idle(model, configuration, seed, keep_going);
    if (!idle) return std::nullopt;
    if (!idle->unrecovered.empty()) {
      throw NoForecast("expected a cluster that is healthy without failures, got one (" +
                       configuration.summary.label() + ") in which " + idle->unrecovered +
                       "; 'kraftsim assess' shows why");
    }
    pilots.idle.push_back(*idle);
    pilots.by_configuration.emplace_back(model.sources.size());
  }
  scenario::Workers workers(model.configurations.size() * model.sources.size(), keep_going);
  const KeepGoing goes_on = [&] { return workers.keep_going(); };
  std::vector<std::size_t> likeliest(std::from_range, std::views::iota(std::size_t{0}, model.sources.size()));
  std::ranges::stable_sort(likeliest, std::greater(), [&](std::size_t i) { return model.sources[i].per_second(); });
  RoughYear rough{.all_sources = model.sources.size()};
  scenario::Mutex mutex;
  workers.work(jobs, [&](std::uint64_t number) {
    const std::size_t configuration = number / model.sources.size();
    const std::size_t source = likeliest[number % model.sources.size()];
    const engine::Quantiles lengths = cluster::span_of(model.sources[source].rate.action).length;
    Pilot& pilot = pilots.by_configuration[configuration][source];
    const Configuration& its = model.configurations[configuration];
    const auto run = [&](std::size_t unit) {
      std::array<Outcome, 2> outcomes;
      for (std::size_t i = 0; i < kQuantiles.size(); ++i) {
        const Failure failure{.source = source, .unit = unit, .length = lengths.quantile(kQuantiles[i])};
        pilot.lengths[i] = in_seconds(failure.length);
        outcomes[i] = simulate(model, its, {failure}, seed + i, goes_on).value_or(Outcome{});
      }
      return outcomes;
    };
    pilot.outcomes = run(0);
    const FailureRate::Each each = model.sources[source].rate.each;
    const bool has_leader = each != FailureRate::Each::kRacks && each != FailureRate::Each::kSite &&
                            pilot.value(kController, pilot.lengths[1], 1) > 0;
    if (has_leader && its.units[source].size() > 1) pilot.of_followers = run(1);
    if (configuration > 0 || !on_rough_year || workers.interrupted()) return;
    const std::lock_guard lock(mutex);
    add_source(model.sources[source], pilot, rough);
    on_rough_year(rough);
  });
  return workers.interrupted() ? std::nullopt : std::optional(std::move(pilots));
}

}  // namespace kraftsim::forecast
