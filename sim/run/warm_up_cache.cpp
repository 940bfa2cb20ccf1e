// Simulates, stores and copies warm-ups. Threads that miss the same entry each simulate it, so none of them waits.
#include "sim/run/warm_up_cache.hpp"

#include <algorithm>
#include <mutex>
#include <utility>
#include <vector>

#include "sim/run/runner.hpp"
#include "sim/run/variants.hpp"

namespace kraftsim::scenario {
namespace {

constexpr std::int64_t kMostStoredWarmUps = 32;
constexpr std::int64_t kMostStoredReplicas = 500'000;  // of partitions, in all stored runs
constexpr std::uint64_t kWarmUpStepsPerPoll = 4096;

/// Scheduling a fault takes an event number, which a trace shows, and with `shuffle_ties` a random number.
/// The binding names every member, so a new one does not compile until it is classified here.
bool allows_shared_warm_up(const RunOptions& options) {
  const auto& [shuffle_ties, trace, log_dirs, keep_going,  // do not affect the state of a run
               engine_log,                                 // an external engine is never copied
               verdict_only,                               // part of the key
               warm_ups, schema_inputs] = options;
  return !shuffle_ties && !trace;
}

enum class WarmUpEnd : std::uint8_t {
  kBeforeFault,
  kEarly,      // the run is over or interrupted, or its first fault is already due
  kDisturbed,  // stopping has reported a process change before the event that otherwise reports it
};

/// Steps the run until just before `first_fault`. `observations` may be null.
WarmUpEnd simulate_warm_up(Run& run, Time first_fault, const RunOptions& options,
                           std::vector<cluster::Observation>* observations) {
  const world::World& world = run.plane().world();
  for (std::uint64_t steps = 1; !run.is_over(); ++steps) {
    const Time until = run.began() ? *run.began() + first_fault.time_since_epoch() - Duration(1) : kraft::kNever;
    const bool polls = steps % kWarmUpStepsPerPoll == 0 && options.keep_going;
    if (until < world.now() || (polls && !options.keep_going(world.events(), world.now()))) break;
    const std::uint64_t process_changes = run.process_changes();
    if (!run.step_until(until)) {
      return run.process_changes() == process_changes ? WarmUpEnd::kBeforeFault : WarmUpEnd::kDisturbed;
    }
    if (observations != nullptr) {
      observations->insert(observations->end(), run.observations().begin(), run.observations().end());
    }
  }
  return WarmUpEnd::kEarly;
}

}  // namespace

struct WarmUpCache::Entry {
  Run run;
  std::vector<cluster::Observation> observations;
};

std::size_t WarmUpCache::capacity(const cluster::ClusterSpec& spec) {
  std::int64_t replicas = 1;
  for (const cluster::TopicSpec& topics : spec.topics) {
    replicas += std::int64_t{topics.count} * topics.partitions * topics.replication;
  }
  return static_cast<std::size_t>(std::clamp<std::int64_t>(kMostStoredReplicas / replicas, 1, kMostStoredWarmUps));
}

Run WarmUpCache::start(const Scenario& scenario, Coordination coordination, std::uint64_t seed,
                       const RunOptions& options, const Observer& observer) {
  const auto from_seed = [&] { return Run(scenario, coordination, seed, options); };
  if (!allows_shared_warm_up(options) || !has_shareable_warm_up(scenario, coordination)) return from_seed();
  const Key key{coordination, seed, options.verdict_only, static_cast<bool>(observer)};
  if (const std::shared_ptr<const Entry> entry = find(key, scenario)) {
    for (const cluster::Observation& observation : entry->observations) observer(observation);
    Run run = entry->run;
    run.continue_as(scenario);
    return run;
  }
  const cluster::ClusterSpec& spec = scenario.spec(coordination);
  const auto is_worth_storing = [&] {
    const std::lock_guard lock(mutex_);
    return can_store(key, spec);
  };
  if (!is_worth_storing()) return from_seed();

  Run run(std::make_shared<const Scenario>(scenario), coordination, seed, options);
  std::vector<cluster::Observation> observations;
  const WarmUpEnd end = simulate_warm_up(run, *first_fault_time(scenario), options, observer ? &observations : nullptr);
  if (end == WarmUpEnd::kDisturbed) return from_seed();
  for (const cluster::Observation& observation : observations) observer(observation);
  if (end == WarmUpEnd::kBeforeFault)
    store(key, spec, std::make_shared<const Entry>(Entry{run, std::move(observations)}));
  return run;
}

std::uint64_t WarmUpCache::hits() const {
  const std::lock_guard lock(mutex_);
  return hits_;
}

std::size_t WarmUpCache::size() const {
  const std::lock_guard lock(mutex_);
  return entries_.size();
}

std::shared_ptr<const WarmUpCache::Entry> WarmUpCache::find(const Key& key, const Scenario& scenario) {
  const std::lock_guard lock(mutex_);
  const auto found = entries_.find(key);
  if (found == entries_.end() || !found->second->run.can_continue_as(scenario)) return nullptr;
  ++hits_;
  return found->second;
}

bool WarmUpCache::can_store(const Key& key, const cluster::ClusterSpec& spec) const {
  return entries_.contains(key) || entries_.size() < capacity(spec);
}

void WarmUpCache::store(const Key& key, const cluster::ClusterSpec& spec, std::shared_ptr<const Entry> entry) {
  const std::lock_guard lock(mutex_);
  if (can_store(key, spec)) entries_[key] = std::move(entry);
}

}  // namespace kraftsim::scenario
