// A run is started with an unlimited duration, which is set once the branch has settled. Nothing before that time
// depends on the duration, so the saved scenario can state it from the start.
#include "sim/analysis/explore/detail/branches.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <chrono>
#include <iterator>
#include <utility>

#include "sim/observe/measure/catalogue/metrics.hpp"
#include "sim/run/epoch_lockout.hpp"
#include "sim/run/expect.hpp"
#include "sim/scenario/edit.hpp"
#include "sim/scenario/reader.hpp"

namespace kraftsim::explore {
namespace {

using scenario::Document;

constexpr Duration kUnlimited = std::chrono::hours(24 * 3650);
/// An expectation of recovery fails only after its time has passed.
constexpr Duration kMargin = std::chrono::milliseconds(100);
/// No time is skipped this long after the window, in which the cluster reacts to the fault.
constexpr Duration kFailover = std::chrono::seconds(15);
constexpr Duration kLongestRecovery = std::chrono::hours(1);

/// The time of the workload's last operation. A load without an end does not count.
Duration last_planned_operation(const cluster::ClusterSpec& spec) {
  Duration last{};
  for (const auto& request : spec.workload.requests) last = std::max(last, request.at);
  for (const auto& load : spec.workload.create_topics) last = std::max(last, load.until.value_or(Duration{}));
  return last;
}

std::size_t expectations_per_run(const scenario::Scenario& read) {
  const auto is_judged = [&](const auto& each) { return is_judged_per_run(each, read.coordination.front()); };
  return static_cast<std::size_t>(std::ranges::count_if(read.expect, is_judged));
}

/// A random core could restart the crashed node that the others must do without, so the default core is "running".
/// The core of a scenario with faults of its own is kept, because it may leave some of them in place on purpose.
void demand_liveness(scenario::Scenario& stated, bool has_faults) {
  using check::CorePolicy;
  const bool keeps_core = stated.liveness && (has_faults || stated.liveness->core == CorePolicy::kAll);
  if (!stated.liveness) stated.liveness.emplace();
  if (!keeps_core) stated.liveness->core = CorePolicy::kRunning;
  stated.liveness->after_last_fault = false;
}

/// After each crash of a broker, minutes pass in which it only loads its logs. Skipped time has no instants for a
/// second fault, and its latencies cannot pass a limit.
bool may_skip(const Document& document, const scenario::Scenario& original, const Settings& settings) {
  const auto is_latency = [](const std::string& name) {
    const measure::Metric* const metric = measure::find_metric(name);
    return metric != nullptr && metric->role == measure::Role::kLatency;
  };
  if (settings.depth > 1) return false;
  if (document.contains("skip_settled")) return original.skip_settled;
  return !original.spec(original.coordination.front()).topics.empty() &&
         std::ranges::none_of(settings.metrics, is_latency) &&
         std::ranges::none_of(original.expect, is_latency, &scenario::Expectation::metric);
}

Document prepared(Document document, const scenario::Scenario& original, const Settings& settings) {
  const bool skips = may_skip(document, original, settings);
  const bool is_kraft = original.coordination.front() == cluster::Coordination::kKraft;
  if (original.faults.empty()) scenario::set_faults(document, {});
  scenario::edit(document, [&](scenario::Scenario& stated) {
    stated.stop_at_first_failover = false;
    stated.sometimes.clear();
    stated.skip_settled = skips;
    if (skips) stated.skip_after = std::max(stated.skip_after, settings.to.value_or(original.duration) + kFailover);
    if (is_kraft) {
      demand_liveness(stated, !original.faults.empty());
    } else {
      stated.liveness.reset();
    }
  });
  if (!is_kraft) scenario::expect_live(document, settings.settle);
  scenario::start_replay_section(document, 1);
  return document;
}

/// The placements after rare events come first. Of equal rank, permanent crashes do, starting with the busiest node.
void put_rare_first(std::vector<Placement>& placements, const Catalog& catalog) {
  std::vector<std::int64_t> permanent(catalog.candidates().size());  // placements by candidate
  for (const Placement& placement : placements) {
    if (catalog.of(placement).is_permanent()) ++permanent[placement.candidate];
  }
  std::ranges::stable_sort(placements, {},
                           [&](const Placement& each) { return std::pair(each.rank, -permanent[each.candidate]); });
}

}  // namespace

Variant::Variant(const Document& document, const std::string& path, const Settings& settings)
    : Variant(document, scenario::read_text(scenario::text_of(document), path), path, settings) {}

Variant::Variant(const Document& document, const scenario::Scenario& original, const std::string& path,
                 const Settings& settings)
    : own_expectations_(expectations_per_run(original)),
      settle_(settings.settle),
      document_(prepared(document, original, settings)),
      scenario_(scenario::read_text(scenario::text_of(document_), path)),
      catalog_(scenario_, document_, path, settings),
      rule_(scenario_, spec().coordination) {}

/// A fault cannot be added to a run in which another one waits for a state of the migration.
bool Variant::forks() const {
  const auto awaits_migration = [](const cluster::Fault& fault) { return !fault.when.empty(); };
  return !cluster::uses_external_engine(spec()) && std::ranges::none_of(scenario_.faults, awaits_migration);
}

Document Variant::document_of(const Branch& branch) const {
  Document document = document_;
  std::vector<std::string> labels;
  for (const Placement& placement : branch.placements) {
    scenario::add_fault(document, catalog_.fault(placement));
    labels.push_back(catalog_.label(placement));
  }
  scenario::edit(document, [&](scenario::Scenario& stated) {
    stated.duration = branch.settled.at;
    if (labels.empty()) return;
    stated.description =
        fmt::format("{} with faults from kraftsim explore: {}.", scenario_.name, fmt::join(labels, "; "));
  });
  scenario::set_replay_seed(document, branch.run.seed);
  return document;
}

Trunk::Trunk(const Variant& variant, std::uint64_t seed, std::vector<Placement> faults, bool is_checked_whole,
             Stepper& stepper)
    : variant_(&variant),
      seed_(seed),
      faults_(std::move(faults)),
      is_checked_whole_(is_checked_whole),
      stepper_(&stepper) {}

scenario::Run Trunk::start(const std::vector<Placement>& faults) const {
  scenario::Run run(variant_->scenario(), variant_->spec().coordination, seed_, {});
  if (!stepper_->begin(run) || run.is_healing()) return run;
  run.set_duration(kUnlimited);
  for (const Placement& placement : faults) run.add(variant_->catalog().fault(placement));
  return run;
}

Instants Trunk::instants(Window window, scenario::Positions wanted) const {
  scenario::Run run = start(faults_);
  if (run.is_over() || !run.began()) return {.placements = {}, .ended_early = true};
  if (variant_->forks() || wanted.count() == 0)
    return find_instants(run, variant_->catalog(), window, wanted, *stepper_);
  Instants found = find_instants(run, variant_->catalog(), window, {0, UINT64_MAX}, *stepper_);
  std::vector<Placement>& placements = found.placements;
  put_rare_first(placements, variant_->catalog());
  placements.resize(std::min<std::uint64_t>(placements.size(), wanted.end));
  placements.erase(
      placements.begin(),
      placements.begin() + std::min<std::ptrdiff_t>(std::ssize(placements), static_cast<std::ptrdiff_t>(wanted.first)));
  return found;
}

Settled Trunk::settle(scenario::Run& run, const std::vector<Placement>& faults, Duration earliest) const {
  const Duration duration = variant_->scenario().duration;
  if (!run.began()) return {duration};
  for (const Placement& placement : faults) {
    earliest = std::max(earliest, variant_->catalog().end_of(placement) + kMargin);
  }
  const Duration limit = std::max(duration, earliest) + variant_->settle() + kMargin;
  Settled settled = stepper_->settle(run, earliest, limit);
  // The time in which brokers load their logs or catch up does not count.
  for (bool was_recovering = false; !settled.pending.empty() && settled.at < limit + kLongestRecovery;) {
    const bool is_recovering = run.recovery_makes_progress();
    if (!std::exchange(was_recovering, is_recovering) && !is_recovering) break;
    settled = stepper_->settle(run, settled.at, settled.at + variant_->settle());
  }
  // A violation has ended the run. A scenario is valid only if it lasts until its own later faults.
  if (run.is_over()) settled.at = std::max(settled.at + kMargin, duration);
  return settled;
}

Duration Trunk::recovery_time() const {
  scenario::Run run = start(faults_);
  return settle(run, faults_, Duration{}).at;
}

const scenario::RunLimit* Trunk::await_limits(scenario::Run& run, Settled& settled) const {
  constexpr Duration kFirstWait = std::chrono::seconds(1);
  if (variant_->rule().limits().empty() || !run.began()) return nullptr;
  const Duration start = settled.at;
  while (!run.is_over()) {
    const scenario::FailureEnd now(run, variant_->scenario());
    const scenario::RunLimit* const limit =
        variant_->rule().slowest_limit([&](const auto& each) { return now.threatens(each); });
    if (limit == nullptr) break;
    const std::optional<Duration> wait = scenario::longer_failure(kFirstWait, std::max(kFirstWait, settled.at - start),
                                                                  time_to_exceed(*limit->expected), variant_->spec());
    if (!wait) return limit;
    const Duration patience = settled.pending.empty() ? variant_->settle() : Duration{};
    settled = stepper_->settle(run, start + *wait, start + *wait + patience);
    if (run.is_over()) settled.at += kMargin;
  }
  return nullptr;
}

Branch Trunk::finish(scenario::Run run, std::vector<Placement> faults) const {
  std::vector<scenario::FailureEnd> failure_ends;
  for (const Placement& placement : faults) {
    if (!run.began() || !variant_->catalog().is_extensible(placement, faults.back())) continue;
    stepper_->run_to(run, variant_->catalog().end_of(placement) - Duration(1));
    if (!run.is_over()) failure_ends.emplace_back(run, variant_->scenario());
  }
  const Duration duration = variant_->scenario().duration;
  const Duration planned = std::min(last_planned_operation(variant_->spec()) + kMargin, duration);
  Settled settled = settle(run, faults, is_checked_whole_ || faults.empty() ? duration : planned);
  const scenario::RunLimit* const undecided = await_limits(run, settled);
  if (run.began() && !run.is_over()) run.set_duration(settled.at);
  stepper_->finish(run);
  Branch branch{{run.result(), std::move(failure_ends)}, std::move(faults), std::move(settled), undecided};
  const auto failed = std::ranges::find(branch.run.expect, std::optional(false), &scenario::ExpectationResult::held);
  const bool is_liveness = std::cmp_equal(failed - branch.run.expect.begin(), variant_->own_expectations());
  if (is_liveness) scenario::exempt_epoch_lockout(branch.run);
  return branch;
}

Branch Trunk::finish() const { return finish(start(faults_), faults_); }

Branch Trunk::branch(const Placement& placement) {
  if (variant_->forks()) {
    if (!run_) run_.emplace(start(faults_));
    stepper_->run_to(*run_, placement.at - Duration(1));
  }
  std::vector<Placement> faults = faults_;
  faults.push_back(placement);
  return repeat(std::move(faults));
}

Branch Trunk::repeat(std::vector<Placement> faults) const {
  const auto is_lengthened = [](const Placement& placement) { return placement.length.has_value(); };
  if (!run_ || std::any_of(faults.begin(), std::prev(faults.end()), is_lengthened))
    return finish(start(faults), faults);
  scenario::Run fork = *run_;
  fork.add(variant_->catalog().fault(faults.back()));
  return finish(std::move(fork), std::move(faults));
}

}  // namespace kraftsim::explore
