// A check computes all measures of the run so far, so the checks become rarer: a tenth of the elapsed time apart.
// The run is replayed up to the step, because a step changes the workload, which a copy of a run cannot.
#include "sim/analysis/explain/detail/repair_trial.hpp"

#include <algorithm>

#include "sim/analysis/explain/reruns.hpp"
#include "sim/run/reaction_time.hpp"

namespace kraftsim::scenario {
namespace repair_trial {
namespace {

using std::chrono::seconds;

/// By default the controller looks for unclean elections, and clients refresh their metadata, every 5 min.
constexpr Duration kSlowestTimer = std::chrono::minutes(5);

std::span<const Pending> degraded(const measure::Measures& measures) {
  return measures.final_state ? std::span(measures.final_state->degraded) : std::span<const Pending>();
}

/// Whether more time may change a state that has been the same for `unchanged`.
bool may_still_change(const Run& run, const measure::Measures& measures, Duration unchanged, Duration confirmation) {
  if (unchanged < confirmation) return true;
  // A preferred leader election can return partitions to a broker that is still impaired.
  const bool has_fault = measures.final_state && !measures.final_state->lasting_faults.empty();
  if (!measures.ends_degraded()) return has_fault && unchanged < kSlowestTimer + confirmation;
  const bool lacks_replicas = std::ranges::count(degraded(measures), Pending::Kind::kReplicas, &Pending::kind) > 0;
  if (!run.faults_are_over() || (lacks_replicas && run.recovery_makes_progress())) return true;
  const auto is_down = [](const Pending& item) { return item.kind == Pending::Kind::kDown; };
  const bool needs_operator = !measures.supervisor_restarts && std::ranges::all_of(degraded(measures), is_down);
  return !needs_operator && unchanged < kSlowestTimer + confirmation;
}

}  // namespace
}  // namespace repair_trial

Duration confirmation_time(const cluster::ClusterSpec& spec) {
  return std::min(reaction_time(spec), repair_trial::kSlowestTimer);
}

bool has_same_items(const measure::Measures& a, const measure::Measures& b) {
  return std::ranges::equal(repair_trial::degraded(a), repair_trial::degraded(b),
                            [](const Pending& x, const Pending& y) { return x.kind == y.kind && x.nodes == y.nodes; });
}

bool has_outage(const measure::Measures& measures) {
  const bool has_no_fault = measures.final_state && measures.final_state->lasting_faults.empty();
  return std::ranges::any_of(repair_trial::degraded(measures), [&](const Pending& item) {
    return item.is_outage() && (!has_no_fault || !item.has_stranded_clients());
  });
}

RepairTrial watch_repair(const Scenario& scenario, const RepairStep& step, const TrialLimits& limits,
                         const ExplainOptions& options) {
  using namespace repair_trial;
  constexpr int kMostChanges = 20;  // of a state that never stabilizes, as with a crash loop
  const Duration confirmation = confirmation_time(scenario.clusters.front());
  Run run(scenario, scenario.coordination.front(), options.seed,
          {.shuffle_ties = options.shuffle_ties, .keep_going = {}});
  RepairTrial trial;
  int changes = 0;
  bool was_interrupted = false;
  for (Duration elapsed = step.takes + seconds(1);; elapsed += std::max(seconds(1), floor<seconds>(elapsed / 10))) {
    trial.until = step.at + elapsed;
    trial.is_cut_off = trial.work > limits.work || !run_before(run, trial.until, options.keep_going);
    if (trial.is_cut_off) return trial;
    const RunResult result = run.result();
    const measure::Measures& measures = result.measures;
    trial.work = work_of(result);
    if (run.is_over() || !measures.final_state) {
      trial.failure = result.invariant ? *result.invariant + " is violated: " + result.detail : result.detail;
      if (trial.failure.empty()) trial.failure = "the run ends early";
      return trial;
    }
    // A healthy cluster also has moments of transition, such as a preferred leader election.
    const bool was_healthy = changes > 0 && trial.is_healthy() && trial.until - trial.stable_since > seconds(5);
    was_interrupted = !was_interrupted && was_healthy && measures.ends_degraded();
    if (was_interrupted) continue;

    if (changes == 0 || !has_same_items(measures, trial.measures)) {
      trial.measures = measures;
      trial.stable_since = trial.until;
      ++changes;
    }
    trial.available_since =
        has_outage(measures) ? std::nullopt : std::optional(trial.available_since.value_or(trial.until));
    if (measures.ends_degraded() && (trial.until >= limits.until || (changes > kMostChanges && run.faults_are_over())))
      return trial;
    if (!may_still_change(run, measures, trial.until - trial.stable_since, confirmation)) return trial;
  }
}

}  // namespace kraftsim::scenario
