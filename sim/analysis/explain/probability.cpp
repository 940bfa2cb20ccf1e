// Each round doubles the forks at the times that have few hits, so most of the budget goes where the effect is rare.
#include "sim/analysis/explain/probability.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <cmath>

namespace kraftsim::scenario {
namespace probability {
namespace {

constexpr std::uint64_t kFirstForks = 10;
constexpr std::uint64_t kEnoughHits = 100;  // the interval is then within about 20 % of the estimate
constexpr std::uint64_t kFewestHits = 2;
constexpr std::uint64_t kFewestPoints = 4;
// In the units of Rerun::work. A rare effect needs many more forks, and they are the main part of its explanation.
constexpr std::uint64_t kBudget = 2'000'000;
constexpr std::uint64_t kBudgetIfRare = 14'000'000;
constexpr double kRare = 0.1;
/// In the tail of a distribution, an effect that is smaller by kEffectSize is many times as likely.
constexpr double kToleranceIfRare = 0.01;
constexpr Duration kSameMoment = std::chrono::microseconds(100);

/// The times of the steps after time 0. If there are more than `most`, they are selected evenly, with both ends.
std::vector<Time> fork_times(const std::vector<Step>& steps, std::uint64_t most) {
  std::vector<Time> times;
  for (const Step& step : steps) {
    if (step.at > Time{} && (times.empty() || step.at > times.back() + kSameMoment)) times.push_back(step.at);
  }
  if (times.size() <= most) return times;
  std::vector<Time> selected;
  selected.reserve(most);
  for (std::uint64_t i = 0; i < most; ++i) selected.push_back(times[i * (times.size() - 1) / (most - 1)]);
  return selected;
}

ProbabilityPoint point_of(const Effect& effect, std::int64_t threshold, const Series& series) {
  ProbabilityPoint point{.at = series.fork_at, .severe = {.trials = series.reruns.size()}};
  for (const Rerun& rerun : series.reruns) {
    if (effect.limit ? rerun.outcome == Limit::Outcome::kFails : rerun.value >= threshold) {
      ++point.severe.hits;
    } else if (rerun.open && (!effect.limit || rerun.outcome != Limit::Outcome::kPasses)) {
      ++point.undecided;
    }
  }
  return point;
}

measure::Proportion at_most(const ProbabilityPoint& point) {
  return {.hits = point.severe.hits + point.undecided, .trials = point.severe.trials};
}

bool is_significantly_below(const ProbabilityPoint& low, const ProbabilityPoint& high, double error) {
  const measure::Proportion most = at_most(low);
  return most.hits * high.severe.trials < high.severe.hits * most.trials && error_of_equal(most, high.severe) <= error;
}

std::string events_between(const std::vector<Step>& steps, Time from, Time to) {
  const auto is_between = [&](const Step& step) { return step.at >= from && step.at < to; };
  const auto first = std::ranges::find_if(steps, is_between);
  if (first == steps.end()) return "the seed determines the roles and the timer phases before the first event";
  const auto others = std::ranges::count_if(steps, is_between) - 1;
  return others == 0 ? first->text : fmt::format("{} (and {} more)", first->text, others);
}

std::int64_t threshold_of(const Effect& effect, double tolerance) {
  if (effect.quantity == Effect::Quantity::kLimit) return effect.limit->bound();
  return std::max<std::int64_t>(1, std::llround(std::ceil((1 - tolerance) * static_cast<double>(effect.full_size))));
}

void add_forks_within(std::uint64_t budget, const Effect& effect, std::int64_t threshold, std::vector<Series>& all,
                      Reruns& reruns) {
  const auto hits = [&](std::size_t i) { return at_most(point_of(effect, threshold, all[i])).hits; };
  const std::uint64_t limit = reruns.work() + budget;
  std::vector<Reruns::Request> requests;
  requests.reserve(all.size());
  for (Series& series : all) requests.push_back({.series = &series, .size = kFirstForks});
  while (!requests.empty() && !reruns.is_interrupted()) {
    reruns.extend(requests);
    requests.clear();
    std::uint64_t work = reruns.work();
    // The latest times come first, because their forks are the shortest and the most likely to have a hit.
    for (std::size_t i = all.size(); i-- > 0;) {
      const std::uint64_t size = all[i].reruns.size();
      const std::uint64_t more_work = size * all[i].work_per_rerun();
      // No jump can be shown toward a time that has almost no hit itself. Time 0 also says how rare the effect is.
      const bool is_useful = i == 0 || i + 1 == all.size() || hits(i) + hits(i + 1) >= kFewestHits;
      if (hits(i) >= kEnoughHits || !is_useful || work + more_work > limit) continue;
      work += more_work;
      requests.push_back({.series = &all[i], .size = 2 * size});
    }
  }
}

}  // namespace
}  // namespace probability

Probability probability_over_time(const Effect& effect, const std::vector<Step>& steps, Series seeds,
                                  std::optional<std::uint64_t> forks, double error, Reruns& reruns) {
  using namespace probability;
  if (forks == 0U || seeds.reruns.empty()) return {};
  reruns.extend({{.series = &seeds, .size = forks.value_or(kFirstForks)}});
  const bool is_rare = exact_estimate(point_of(effect, threshold_of(effect, kEffectSize), seeds).severe).mean <= kRare;
  const std::int64_t threshold = threshold_of(effect, is_rare && !effect.is_permanent ? kToleranceIfRare : kEffectSize);
  const std::uint64_t budget = is_rare ? kBudgetIfRare : kBudget;
  const std::uint64_t affordable = std::max(kFewestPoints, budget / (kFirstForks * seeds.work_per_rerun()));
  seeds.enough = effect.limit ? 0 : threshold;
  std::vector<Series> all{seeds};
  for (const Time at : fork_times(steps, forks ? steps.size() : affordable)) {
    all.push_back({.scenario = seeds.scenario, .fork_at = at, .enough = seeds.enough});
  }
  if (forks) {
    std::vector<Reruns::Request> requests;
    requests.reserve(all.size());
    for (Series& series : all) requests.push_back({.series = &series, .size = *forks});
    reruns.extend(requests);
  } else {
    add_forks_within(budget, effect, threshold, all, reruns);
  }
  std::vector<ProbabilityPoint> points;
  for (const Series& series : all) {
    if (series.reruns.empty()) continue;
    ProbabilityPoint& point = points.emplace_back(point_of(effect, threshold, series));
    point.estimate = exact_estimate(point.severe);
    point.estimate.high = exact_estimate(at_most(point)).high;
  }
  for (std::size_t i = 0; i + 1 < points.size(); ++i) {
    const double share = error / static_cast<double>(points.size() - 1);
    points[i].next_events = events_between(steps, points[i].at, points[i + 1].at);
    points[i].jumps = is_significantly_below(points[i], points[i + 1], share) ||
                      is_significantly_below(points[i + 1], points[i], share);
  }
  return {.threshold = threshold, .points = std::move(points)};
}

}  // namespace kraftsim::scenario
