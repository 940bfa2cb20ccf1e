// The kept runs stop just before the time, so that a fault can still be added at it. Copies take the remaining step.
// Any other change of the work, and going back, repeats the runs from their start.
#include "sim/web/playback.hpp"

#include <algorithm>
#include <utility>

namespace kraftsim::web {
namespace playing {
namespace {

using kraft::Duration;
constexpr Duration kInstant{1};

void run_through(scenario::Run& run, Duration time) {
  while (!run.began() && run.step()) {
  }
  const kraft::Time until = run.began().value_or(kraft::Time{}) + time;
  while (run.step_until(until)) {
  }
}

/// The position in Scenario::faults of the one fault that `next` adds, if Run::add has the effect of stating it.
std::optional<std::size_t> added_fault(const Reading& former, const Reading& next, Duration now) {
  Work without = next.work;
  if (without.faults.empty()) return std::nullopt;
  without.faults.erase(without.faults.size() - 1);
  const scenario::Scenario& scenario = *next.scenario;
  const auto awaits_migration = [](const cluster::Fault& fault) { return !fault.when.empty(); };
  // In these, the run before a fault depends on it.
  const bool looks_ahead = scenario.skip_settled || scenario.stop_at_first_failover || scenario.liveness ||
                           scenario.replay.shuffle_ties || std::ranges::any_of(scenario.faults, awaits_migration);
  if (without != former.work || looks_ahead || scenario.clusters != former.scenario->clusters) return std::nullopt;
  const auto position =
      static_cast<std::size_t>(std::ranges::max_element(next.fault_numbers) - next.fault_numbers.begin());
  const cluster::Fault& fault = scenario.faults[position];
  const bool is_to_come = now > Duration{} && fault.at >= kraft::Time(now) && fault.latest <= fault.at;
  return is_to_come ? std::optional(position) : std::nullopt;
}

}  // namespace
}  // namespace playing

void Playback::change_to(Reading next) {
  const auto added = reading_ ? playing::added_fault(*reading_, next, now_) : std::nullopt;
  if (!added || std::ranges::any_of(runs_, &scenario::Run::is_over)) runs_.clear();
  if (added) {
    for (scenario::Run& run : runs_) run.add(next.scenario->faults[*added]);
  }
  has_added_faults_ = true;
  reading_ = std::move(next);
}

std::vector<Moment> Playback::at(const Work& work, kraft::Duration now, bool traced) {
  if (!reading_ || reading_->work != work) change_to(Reading(work));
  const auto& scenario = reading().scenario;
  const bool is_end = traced || now >= scenario->duration;
  now = std::clamp(is_end ? scenario->duration : now, {}, scenario->duration);
  // If a step throws, no run is kept.
  std::vector<scenario::Run> runs = std::exchange(runs_, {});
  if (runs.empty() || now < now_ || traced || (is_end && has_added_faults_)) {
    scenario::RunOptions options;
    options.shuffle_ties = scenario->replay.shuffle_ties;
    options.trace = traced;
    runs.clear();
    for (const scenario::Coordination mode : reading().modes) runs.emplace_back(scenario, mode, work.seed, options);
    has_added_faults_ = false;
  }
  std::vector<Moment> moments;
  for (scenario::Run& run : runs) {
    playing::run_through(run, now - playing::kInstant);
    scenario::Run copy = traced ? std::move(run) : scenario::Run(run);
    if (!is_end) playing::run_through(copy, now + playing::kInstant);
    scenario::RunResult result = is_end ? copy.finish({}) : copy.result();
    moments.push_back({std::move(copy), std::move(result)});
  }
  if (!traced) runs_ = std::move(runs);
  now_ = now;
  return moments;
}

}  // namespace kraftsim::web
