// A native fork is a copy of a run that has reached the fork's time. On an external engine each fork replays the run.
#include "sim/analysis/explain/reruns.hpp"

#include <algorithm>
#include <mutex>
#include <optional>

#include "sim/analysis/explain/detail/stepping.hpp"
#include "sim/analysis/explain/explain.hpp"
#include "sim/run/skip_rules.hpp"
#include "sim/support/threads.hpp"
#include "sim/support/workers.hpp"

namespace kraftsim::scenario {
namespace reruns {
namespace {

// What starting or copying a run and one step of an external engine cost, in native events.
constexpr std::uint64_t kWorkOfStart = 400;
constexpr std::uint64_t kWorkOfEngineStep = 75;

/// Consecutive reruns of one series, which one thread performs.
struct Job {
  std::size_t request = 0;
  std::uint64_t first = 0;
  std::uint64_t end = 0;
};

bool copies_runs(const Series& series, const ExplainOptions& options) {
  return series.fork_at > Time{} && !options.always_replay && !uses_external_engine(series.scenario->clusters.front());
}

Run start(const Scenario& scenario, std::uint64_t seed, const Effect& effect, const ExplainOptions& options) {
  return {scenario,
          scenario.coordination.front(),
          seed,
          {.shuffle_ties = options.shuffle_ties, .keep_going = {}, .verdict_only = effect.is_verdict()}};
}

/// A gap of the model counts only if it can affect the events that make up the quantity.
Measurement measure_so_far(const Run& run, RunResult& result, const Scenario& scenario, const Effect& effect) {
  Measurement size = measure_effect(effect, scenario, result);
  if (effect.is_verdict() || result.measures.not_modelled.empty()) return size;
  const Time to = std::max(std::min(effect.scope.to, effect.scope.later_faults), size.until);
  run.recorder().keep_gaps_during(effect.onset, to, result.measures);
  return measure_effect(effect, scenario, result);
}

/// Only an outage that the faults cause is final once they are over and the cluster has settled.
bool is_final_when_settled(const Effect& effect, const Scenario& scenario) {
  const cluster::ClusterSpec& spec = scenario.clusters.front();
  const cluster::Workload& load = spec.workload;
  return effect.is_event() && effect.quantity == Effect::Quantity::kLongest && effect.entry &&
         !effect.entry->faults.empty() && !obstacle_to_skipping(scenario, spec) &&
         !load.has<cluster::OperatorAction>() && !load.has<cluster::QuorumChange>() &&
         std::ranges::none_of(scenario.faults, [](const cluster::Fault& fault) {
           return cluster::span_of(fault.action) == cluster::Span();
         });
}

/// Returns the time from which nothing is left to measure, or the scenario's duration. None if it is interrupted.
std::optional<Time> run_until_final(Run& run, const Series& series, const Effect& effect, const KeepGoing& keep_going) {
  constexpr Duration kFirstWait = std::chrono::seconds(3);
  const Time end(series.scenario->duration);
  if (!is_final_when_settled(effect, *series.scenario)) return end;
  const SettleRule rule{.earliest = std::max(effect.until, series.fork_at).time_since_epoch() + kFirstWait,
                        .limit = series.scenario->duration - kFirstWait};
  if (rule.earliest >= rule.limit) return end;
  return run_until_settled(run, rule, keep_going).transform([&](const Settling& settling) {
    return settling.pending.empty() && !run.is_over() ? Time(settling.at) : end;
  });
}

/// Continues the run until the effect is decided or the horizon is reached. None if it is interrupted.
std::optional<Rerun> complete(Run& run, const Series& series, const Effect& effect, const KeepGoing& keep_going) {
  const std::uint64_t events_before = series.fork_at > Time{} ? run.plane().world().events() : 0;
  const bool is_extensible = effect.horizon > series.scenario->duration && series.enough != 0;
  std::optional<Measurement> verdict;  // at the scenario's duration
  const std::optional<Time> settled = run_until_final(run, series, effect, keep_going);
  if (!settled) return std::nullopt;
  const bool has_settled = *settled < Time(series.scenario->duration);
  for (Duration duration = series.scenario->duration;;) {
    // Only a run that has not reached its last instant can be extended.
    if (!has_settled && !run_before(run, is_extensible ? Time(duration) : kraft::kNever, keep_going))
      return std::nullopt;
    RunResult result = run.result();
    const Measurement size = measure_so_far(run, result, *series.scenario, effect);
    if (!verdict || (verdict->outcome == Limit::Outcome::kUndecided && size.outcome == Limit::Outcome::kFails)) {
      verdict = size;
    }
    const bool is_enough = has_settled || (series.enough && size.value >= *series.enough);
    if ((size.is_growing || size.may_follow) && !is_enough && !run.is_over() && duration < effect.horizon) {
      duration = std::min(2 * duration, effect.horizon);
      run.set_duration(duration);
      continue;
    }
    return Rerun{.value = size.value,
                 .open = size.is_cut_short || size.is_growing,
                 .reaches_horizon =
                     effect.is_time && is_extensible && size.is_growing && !run.is_over() && duration == effect.horizon,
                 .split_votes = size.split_votes,
                 .model_gap = size.model_gap,
                 .outcome = verdict->outcome,
                 .objection = verdict->objection,
                 .duration = duration,
                 .work = work_of(result) - events_before};
  }
}

/// Passes each rerun of the job to `record`, with its number.
void perform(const Job& job, const Series& series, const Effect& effect, const ExplainOptions& options,
             const KeepGoing& keep_going, const std::function<void(std::uint64_t, const Rerun&)>& record) {
  const bool forks = series.fork_at > Time{};
  const std::uint64_t seed = series.is_original ? options.seed - job.first : options.other_seed(job.first);
  Run prefix = start(*series.scenario, forks ? options.seed : seed, effect, options);
  if (forks && !run_before(prefix, series.fork_at, keep_going)) return;
  for (std::uint64_t number = job.first; number < job.end; ++number) {
    std::optional<Run> copy;
    Run& run = number + 1 == job.end ? prefix : copy.emplace(prefix);
    if (forks && !run.is_over()) run.add(Reseeding{.at = series.fork_at, .seed = number + 1});
    const std::optional<Rerun> rerun = complete(run, series, effect, keep_going);
    if (!rerun) return;
    record(number, *rerun);
  }
}

}  // namespace
}  // namespace reruns

std::uint64_t work_of(const RunResult& run) {
  return reruns::kWorkOfStart + run.events + reruns::kWorkOfEngineStep * run.engine_steps;
}

std::uint64_t Series::work_per_rerun() const {
  std::uint64_t sum = 0;
  for (const Rerun& rerun : reruns) sum += rerun.work;
  return sum / std::max<std::uint64_t>(1, reruns.size());
}

void Reruns::extend(const std::vector<Request>& requests) {
  using namespace reruns;
  if (is_interrupted_) return;
  std::vector<Job> jobs;
  std::vector<std::vector<std::optional<Rerun>>> results;
  std::uint64_t planned = 0;
  for (const auto& [series, size] : requests) {
    const std::uint64_t missing = size - std::min<std::uint64_t>(size, series->reruns.size());
    const std::uint64_t per_job =
        copies_runs(*series, *options_) ? 1 + missing / static_cast<std::uint64_t>(std::max(1, options_->jobs)) : 1;
    for (std::uint64_t first = size - missing; first < size; first += per_job) {
      jobs.push_back({.request = results.size(), .first = first, .end = std::min(size, first + per_job)});
    }
    results.emplace_back(missing);
    planned += missing;
  }
  Mutex mutex;
  std::uint64_t done = 0;
  Workers workers(jobs.size(), options_->keep_going);
  const KeepGoing keep_going = [&] { return workers.keep_going(); };
  workers.work(options_->jobs, [&](std::uint64_t index) {
    const Job& job = jobs[index];
    const Series& series = *requests[job.request].series;
    const auto record = [&](std::uint64_t number, const Rerun& rerun) {
      const std::lock_guard lock(mutex);
      results[job.request][number - series.reruns.size()] = rerun;
      if (options_->on_progress) options_->on_progress(++done, planned);
    };
    unless_interrupted(keep_going, [&] { perform(job, series, *effect_, *options_, keep_going, record); });
  });
  is_interrupted_ = workers.interrupted();
  for (std::size_t i = 0; i < requests.size(); ++i) {
    for (const std::optional<Rerun>& rerun : results[i]) {
      if (!rerun) break;
      requests[i].series->reruns.push_back(*rerun);
      work_ += rerun->work;
    }
  }
}

}  // namespace kraftsim::scenario
