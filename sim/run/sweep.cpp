// Results are kept under the number of their run; which thread makes which run is workers.hpp's.
#include "sim/run/sweep.hpp"

#include <iterator>
#include <map>
#include <mutex>
#include <string>

#include "core/base/check.hpp"
#include "sim/support/workers.hpp"

namespace kraftsim::scenario {
namespace {

constexpr std::uint64_t kMostSeeds = 100'000'000;

}  // namespace

SweepResult sweep(const Scenario& scenario, SeedRange seeds, int jobs, const SweepOptions& options,
                  const std::function<void(const RunResult&)>& on_result) {
  return sweep(scenario, std::vector{seeds}, jobs, options, on_result);
}

SweepResult sweep(const Scenario& scenario, const std::vector<SeedRange>& seeds, int jobs, const SweepOptions& options,
                  const std::function<void(const RunResult&)>& on_result) {
  const std::size_t coordinations = scenario.coordination.size();
  SweepResult result;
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
  result.planned = count * coordinations;
  std::map<std::uint64_t, RunResult> results;
  Mutex mutex;  // of results and of the caller's callback
  Workers workers(result.planned, options.keep_going);
  workers.work(jobs, [&](std::uint64_t number) {
    bool stopped = false;
    RunOptions run_options;
    run_options.shuffle_ties = options.shuffle_ties;
    run_options.keep_going = [&](std::uint64_t, Time) {
      stopped = stopped || !workers.keep_going();
      return !stopped;
    };
    const std::uint64_t seed = seed_at(number / coordinations);
    RunResult ended;
    try {
      ended = run(scenario, scenario.coordination[number % coordinations], seed, run_options);
    } catch (const external::EngineError& error) {
      workers.interrupt();
      const std::lock_guard lock(mutex);
      if (result.engine_error) return;
      result.engine_error.emplace(error.kind(), "seed " + std::to_string(seed) + ": " + error.what());
      return;
    }
    if (stopped) return;
    const std::lock_guard lock(mutex);
    if (options.fail_fast && ended.verdict == Verdict::kViolated) {
      workers.end_after((number / coordinations + 1) * coordinations - 1);
    }
    const RunResult& kept = results.emplace(number, std::move(ended)).first->second;
    if (on_result) on_result(kept);
  });
  result.interrupted = workers.interrupted();
  for (auto& [number, ended] : results) {
    if (number == result.whole) ++result.whole;
    if (workers.wanted(number)) result.runs.push_back(std::move(ended));
  }
  return result;
}

}  // namespace kraftsim::scenario
