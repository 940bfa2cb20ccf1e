// The catalogue of metrics knows which values are still growing (lower_bounds.hpp), so nothing here depends on the type
// of a fault. Gaps of the model are left to the verdict of the whole run.
#include "sim/run/failure_end.hpp"

#include <algorithm>
#include <numeric>

#include "sim/observe/measure/catalogue/tables.hpp"
#include "sim/run/expect.hpp"
#include "sim/run/reaction_time.hpp"
#include "sim/run/runner.hpp"

namespace kraftsim::scenario {
namespace {

/// Only the samples that are still growing are open, and not all those of a run that has faults ahead of it.
std::vector<measure::Sample> samples_so_far(const measure::Metric& metric, const measure::Measures& measures,
                                            std::optional<std::int32_t> client = {}) {
  std::vector<measure::Sample> samples;
  const std::size_t rows = measure::table_per(metric.per).rows(measures);
  for (std::size_t row = 0; row < rows; ++row) {
    if (client && metric.client(measures, row) != *client) continue;
    const std::optional<measure::Sample> sample = metric.sample(measures, row);
    if (sample) samples.push_back({.value = sample->value, .open = sample->open && metric.so_far(measures, row)});
  }
  return samples;
}

std::int64_t sum_of(const measure::Metric& metric, const measure::Measures& measures) {
  const std::vector<std::int64_t> values = metric.samples(measures);
  return std::accumulate(values.begin(), values.end(), std::int64_t{0});
}

/// Lost records and fencings are open while they are not known yet, which does not mean that there will be more.
bool grows_while_open(const measure::Metric& metric) {
  return is_time(metric.unit) ||
         (metric.subject != measure::Subject::kRecords && metric.subject != measure::Subject::kBrokers);
}

}  // namespace

FailureEnd::FailureEnd(const Run& run, const Scenario& scenario)
    : measures_(run.result().measures), jmx_period_(scenario.jmx) {
  if (jmx_period_ > Duration{}) measure::sample(run.plane().states(), Time{}, jmx_now_);
}

bool FailureEnd::is_open(const measure::Metric& metric) const {
  return metric.can_be_open() && grows_while_open(metric) &&
         std::ranges::any_of(samples_so_far(metric, measures_), &measure::Sample::open);
}

bool FailureEnd::has_outage() const {
  return std::ranges::any_of(measures_.missed, [](const measure::Missed& outage) { return !outage.to; });
}

bool FailureEnd::threatens(const Expectation& limit) const {
  if (limit.no_alert) {
    const measure::Alerts sampled = measure::alerts(*limit.no_alert, measures_.jmx, jmx_period_, measures_.end);
    const measure::Alerts now = measure::alerts(*limit.no_alert, jmx_now_, jmx_period_, Time(Duration(1)));
    return sampled.fired.empty() && (sampled.undecided || now.undecided || !now.fired.empty());
  }
  const measure::Metric* const metric = measure::find_metric(limit.metric);
  if (metric == nullptr) return false;  // the time to recover counts from the end of the faults
  if (!grows_while_open(*metric)) return false;
  const ExpectationResult so_far = judge_bounds(limit, samples_so_far(*metric, measures_, limit.client));
  return !so_far.held && so_far.lower_bound;
}

bool FailureEnd::accumulates(const Expectation& limit, const FailureEnd* shorter,
                             const measure::Measures& whole) const {
  const measure::Metric* const metric = measure::find_metric(limit.metric);
  if (metric == nullptr) return false;
  const bool is_sum = limit.most || (limit.below && metric->derivation == measure::Derivation::kTotal);
  if (!is_sum) return false;
  // Other diagnostic counts, such as the bytes on a disk, grow with time in a healthy cluster too.
  if (!metric->is_harm() && metric->subject != measure::Subject::kFailovers) return false;
  // Records are lost only afterwards, and more are at risk the longer the failure lasts.
  if (metric->subject == measure::Subject::kRecords && measures_.unfinished.records_at_risk) {
    return sum_of(*metric, whole) > 0;
  }
  return sum_of(*metric, measures_) > (shorter != nullptr ? sum_of(*metric, shorter->measures_) : 0);
}

void FailureEnd::reopen_outages(measure::Measures& whole) const {
  for (measure::Missed& outage : whole.missed) {
    if (outage.from <= measures_.end && outage.to > measures_.end) outage.to.reset();
  }
  for (std::size_t i = 0; i < std::min(whole.data.impacts.size(), measures_.data.impacts.size()); ++i) {
    if (measures_.data.impacts[i].commits_open) whole.data.impacts[i].commits_open = true;
  }
}

bool Attempt::lasts_until_failure_ends(const measure::Metric& metric) const {
  return metric.role != measure::Role::kRecovery &&
         std::ranges::any_of(failure_ends, [&](const FailureEnd& end) { return end.is_open(metric); });
}

std::pair<RunResult, std::map<std::size_t, FailureEnd>> run_with_failure_ends(const Scenario& scenario,
                                                                              Coordination mode, std::uint64_t seed,
                                                                              const RunOptions& options,
                                                                              const std::set<std::size_t>& faults) {
  constexpr std::uint64_t kStepsPerCheck = 512;
  Run run(scenario, mode, seed, options);
  std::map<std::size_t, FailureEnd> ends;
  std::multimap<Time, std::size_t> due;  // a fault may wait for a condition, so its end is known once it is injected
  std::size_t seen = 0;
  for (std::uint64_t steps = 1; ends.size() < faults.size() && !run.is_over(); ++steps) {
    if (!run.step_until(due.empty() ? kraft::kNever : due.begin()->first)) {
      ends.try_emplace(due.extract(due.begin()).mapped(), run, scenario);
    }
    for (const measure::FaultsSeen& injected = run.recorder().inputs().faults; seen < injected.size(); ++seen) {
      const measure::FaultSeen& fault = injected[seen];
      if (!fault.planned || !fault.action || !faults.contains(*fault.planned)) continue;
      due.emplace(fault.at + std::max(cluster::length(*fault.action) - Duration(1), Duration{}), *fault.planned);
    }
    const world::World& world = run.plane().world();
    if (steps % kStepsPerCheck == 0 && options.keep_going && !options.keep_going(world.events(), world.now())) {
      RunResult stopped = run.result();
      stopped.set_inconclusive({ReasonCode::kInterrupted},
                               "interrupted after " + measure::about(stopped.simulated) + " of simulated time");
      return {std::move(stopped), std::move(ends)};
    }
  }
  return {run.finish(options), std::move(ends)};
}

Duration time_to_exceed(const Expectation& limit) {
  constexpr Duration kLongestDefaultDeliveryTimeout = std::chrono::minutes(5);  // of librdkafka
  if (limit.most) return kLongestDefaultDeliveryTimeout;
  return limit.no_alert ? limit.no_alert->lasts : limit.below.value_or(Duration{});
}

std::optional<Duration> longer_failure(Duration first, Duration length, Duration time_to_exceed,
                                       const cluster::ClusterSpec& spec) {
  const Duration enough =
      std::min(first + reaction_time(spec) + std::min(time_to_exceed, kLongestFailure), kLongestFailure);
  if (length >= enough) return std::nullopt;
  return std::min(2 * length, enough);
}

}  // namespace kraftsim::scenario
