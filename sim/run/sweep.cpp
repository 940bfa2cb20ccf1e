// Results are kept under the number of their run; which thread makes which run is workers.hpp's.
#include "sim/run/sweep.hpp"

#include <algorithm>
#include <iterator>
#include <map>
#include <mutex>
#include <numeric>
#include <string>
#include <utility>

#include "core/base/check.hpp"
#include "sim/run/variants.hpp"
#include "sim/run/warm_up_cache.hpp"
#include "sim/support/workers.hpp"

namespace kraftsim::scenario {
namespace {

constexpr std::uint64_t kMostSeeds = 100'000'000;

/// Indices, with the earliest fault first: the warm-up of that variant serves all others.
std::vector<std::size_t> by_first_fault(const std::vector<const Scenario*>& variants) {
  std::vector<std::size_t> order(variants.size());
  std::iota(order.begin(), order.end(), std::size_t{0});
  std::ranges::stable_sort(order, {}, [&](std::size_t index) { return first_fault_time(*variants[index]); });
  return order;
}

}  // namespace

SweepResult sweep(const Scenario& scenario, SeedRange seeds, int jobs, const SweepOptions& options,
                  const std::function<void(const RunResult&)>& on_result) {
  return sweep(scenario, std::vector{seeds}, jobs, options, on_result);
}

SweepResult sweep(const Scenario& scenario, const std::vector<SeedRange>& seeds, int jobs, const SweepOptions& options,
                  const std::function<void(const RunResult&)>& on_result) {
  const auto report = [&](std::size_t, const RunResult& ended) {
    if (on_result) on_result(ended);
  };
  return std::move(sweep_variants({&scenario}, seeds, jobs, options, report).front());
}

std::vector<SweepResult> sweep_variants(const std::vector<const Scenario*>& variants,
                                        const std::vector<SeedRange>& seeds, int jobs, const SweepOptions& options,
                                        const std::function<void(std::size_t, const RunResult&)>& on_result) {
  ENSURE(!variants.empty());
  const std::vector<Coordination>& modes = variants.front()->coordination;
  for (const Scenario* variant : variants) ENSURE(variant->coordination == modes);
  const std::size_t coordinations = modes.size();
  std::map<std::uint64_t, std::uint64_t> firsts;  // seeds that begin a range, by their place
  std::uint64_t count = 0;
  for (const SeedRange& range : seeds) {
    ENSURE_LE(range.first, range.last);
    ENSURE_LT(range.last - range.first, kMostSeeds);
    firsts.emplace(count, range.first);
    count += range.count();
  }
  const auto seed_at = [&](std::uint64_t place) {
    const auto& [begins_at, first] = *std::prev(firsts.upper_bound(place));
    return first + (place - begins_at);
  };
  const std::uint64_t planned = count * coordinations;
  const std::vector<std::size_t> order = by_first_fault(variants);
  std::vector<std::map<std::uint64_t, RunResult>> ended_runs(variants.size());
  std::optional<external::EngineError> engine_error;
  Mutex mutex;  // of the two above and of the caller's callback
  Workers workers(planned, options.keep_going);
  workers.work(jobs, [&](std::uint64_t number) {
    bool stopped = false;
    WarmUpCache warm_ups;
    RunOptions run_options;
    run_options.shuffle_ties = options.shuffle_ties;
    run_options.keep_going = [&](std::uint64_t, Time) {
      stopped = stopped || !workers.keep_going();
      return !stopped;
    };
    if (variants.size() > 1) run_options.warm_ups = &warm_ups;
    const std::uint64_t seed = seed_at(number / coordinations);
    for (const std::size_t variant : order) {
      if (variant != order.front() && !workers.keep_going()) return;
      RunResult ended;
      try {
        ended = run(*variants[variant], modes[number % coordinations], seed, run_options);
      } catch (const external::EngineError& error) {
        workers.interrupt();
        const std::lock_guard lock(mutex);
        if (!engine_error) engine_error.emplace(error.kind(), "seed " + std::to_string(seed) + ": " + error.what());
        return;
      }
      if (stopped) return;
      const std::lock_guard lock(mutex);
      if (options.fail_fast && ended.verdict == Verdict::kViolated) {
        workers.end_after((number / coordinations + 1) * coordinations - 1);
      }
      const RunResult& kept = ended_runs[variant].emplace(number, std::move(ended)).first->second;
      if (on_result) on_result(variant, kept);
    }
  });
  std::vector<SweepResult> results(variants.size());
  for (std::size_t variant = 0; variant < variants.size(); ++variant) {
    SweepResult& result = results[variant];
    result.planned = planned;
    result.interrupted = workers.interrupted();
    result.engine_error = engine_error;
    for (auto& [number, ended] : std::exchange(ended_runs[variant], {})) {
      if (number == result.whole) ++result.whole;
      if (workers.wanted(number)) result.runs.push_back(std::move(ended));
    }
  }
  return results;
}

}  // namespace kraftsim::scenario
