// Counterfactual runs: the scenario with other seeds, without each fault and with each setting changed.
// One job covers one seed and one set of settings; the runs without each fault are forked from it.
#include "sim/explain/explainer.hpp"
#include "sim/explain/fault_options.hpp"

#include <algorithm>
#include <mutex>
#include <span>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "sim/explain/explain_candidates.hpp"
#include "sim/explain/explain_effect.hpp"
#include "sim/support/threads.hpp"
#include "sim/support/workers.hpp"

namespace kraftsim::scenario {

bool Explainer::split(const RunResult& run, const Effect& effect) {
  return std::ranges::any_of(run.measures.failovers, [&](const measure::Failover& failover) {
    if (failover.elections < 2) return false;
    if (!effect.entry) return true;
    const Time from = effect.entry->at - kShift;
    return failover.fault_at >= from && failover.fault_at <= effect.entry->at + effect.entry->duration.value_or(kShift);
  });
}

void Explainer::try_all() {
  const std::size_t settings = result_.tried.size() - faults_tried_;
  std::vector<Scenario> scenarios{calm(scenario_)};
  for (std::size_t i = 0; i < settings; ++i) scenarios.push_back(calm_with(result_.tried[faults_tried_ + i]));
  std::vector<std::set<std::size_t>> left_out;
  for (std::size_t i = 0; i < faults_tried_; ++i) {
    left_out.emplace_back(result_.tried[i].faults.begin(), result_.tried[i].faults.end());
  }
  outcome_.as_it_was.resize(options_.lucks);
  outcome_.splits.resize(options_.lucks);
  outcome_.changed.assign(result_.tried.size(), Sizes(options_.lucks));

  const std::uint64_t total = options_.lucks * (1 + faults_tried_ + settings);
  std::uint64_t done = 0;
  Mutex mutex;
  Workers workers(options_.lucks * scenarios.size(), options_.keep_going);
  workers.work(options_.jobs, [&](std::uint64_t number) {
    const std::size_t which = number / options_.lucks;
    const std::size_t luck = number % options_.lucks;
    AgainOptions options = again();
    options.keep_going = [&] { return workers.keep_going(); };
    static_cast<void>(run_again(
        scenarios[which], result_.coordination, result_.seeds[luck],
        which == 0 ? result_.faults : with_option(result_.faults, result_.tried[faults_tried_ + which - 1]),
        which == 0 ? left_out : std::vector<std::set<std::size_t>>(), options,
        [&](std::size_t lacks, const RunResult& run, const Parts& parts) {
          const auto size_of = which > 0 ? size_with_setting : size_in;
          const std::int64_t size = size_of(run, *result_.effect, parts, whenever_);
          const std::lock_guard lock(mutex);
          if (options_.on_progress) options_.on_progress(++done, total);
          if (which > 0) {
            outcome_.changed[faults_tried_ + which - 1][luck] = size;
          } else if (lacks < faults_tried_) {
            outcome_.changed[lacks][luck] = size;
          } else {
            outcome_.as_it_was[luck] = size;
            outcome_.splits[luck] = split(run, *result_.effect);
          }
        }));
  });
  result_.interrupted = result_.interrupted || workers.interrupted();
}

void Explainer::try_setting(Tried& setting) {
  const Scenario scenario = calm_with(setting);
  Sizes sizes(options_.lucks);
  std::uint64_t done = 0;
  Mutex mutex;
  Workers workers(options_.lucks, options_.keep_going);
  workers.work(options_.jobs, [&](std::uint64_t luck) {
    AgainOptions options = again();
    options.keep_going = [&] { return workers.keep_going(); };
    const auto note = [&](std::size_t, const RunResult& run, const Parts& parts) {
      sizes[luck] = size_with_setting(run, *result_.effect, parts, whenever_);  // each luck has a place of its own
      const std::lock_guard lock(mutex);
      if (options_.on_progress) options_.on_progress(++done, options_.lucks);
    };
    static_cast<void>(run_again(scenario, result_.coordination, result_.seeds[luck], result_.faults, {},
                                options, note));
  });
  result_.interrupted = result_.interrupted || workers.interrupted();
  judge(setting, sizes);
}

/// Confirms that the timeouts behind the effect decide its size.
void Explainer::try_defaults() {
  for (Tried& setting :
       defaults_to_try(document_, scenario_.spec(result_.coordination), result_.run, *result_.effect)) {
    try {
      try_setting(setting);
    } catch (const ScenarioError&) {
      continue;  // the other value contradicts another setting
    }
    result_.defaults.push_back(std::move(setting));
  }
}

/// Says which of the tickets that the release lacks make a difference by themselves.
void Explainer::name_tickets(Tried& release) {
  std::vector<std::string> names;
  for (Tried& ticket : tickets_to_try(document_, result_.coordination)) {
    try_setting(ticket);
    if (matters(ticket)) names.push_back(ticket.text);
  }
  if (names.empty()) return;
  release.text += fmt::format(", without {}", fmt::join(names, " and "));
  release.changed += fmt::format(", which has {}", fmt::join(names, " and "));
}

/// How many lucks have the effect without each of these sets of faults.
Explainer::Count Explainer::count_without(const std::vector<std::set<std::size_t>>& left_out) {
  Count count{.still = std::vector<std::uint64_t>(left_out.size())};
  const Scenario scenario = calm(scenario_);
  const auto per_seed = std::ranges::count_if(left_out, [](const auto& faults) { return !faults.empty(); });
  const std::uint64_t total = options_.lucks * static_cast<std::uint64_t>(per_seed);
  std::uint64_t done = 0;
  Mutex mutex;
  Workers workers(options_.lucks, options_.keep_going);
  workers.work(options_.jobs, [&](std::uint64_t luck) {
    AgainOptions options = again();
    options.keep_going = [&] { return workers.keep_going(); };
    options.with_baseline = false;
    std::vector<bool> there(left_out.size());
    const auto note = [&](std::size_t lacks, const RunResult& run, const Parts& parts) {
      there[lacks] = is_there(size_in(run, *result_.effect, parts, whenever_));
      const std::lock_guard lock(mutex);
      if (options_.on_progress) options_.on_progress(++done, total);
    };
    const std::uint64_t seed = result_.seeds[luck];
    if (!run_again(scenario, result_.coordination, seed, result_.faults, left_out, options, note)) return;
    const std::lock_guard lock(mutex);
    ++count.runs;
    for (std::size_t i = 0; i < there.size(); ++i) count.still[i] += there[i] ? 1 : 0;
  });
  result_.interrupted = result_.interrupted || workers.interrupted();
  return count;
}

/// Where no fault is needed, several may have had the same effect: each alone, or some of them together.
void Explainer::find_what_is_enough() {
  const auto faults = std::span(result_.tried).first(faults_tried_);
  std::vector<std::set<std::size_t>> left_out(faults_tried_ + 1);  // the last one lacks them all
  for (std::size_t i = 0; i < left_out.size(); ++i) {
    for (std::size_t other = 0; other < faults_tried_; ++other) {
      if (other != i) left_out[i].insert(faults[other].faults.begin(), faults[other].faults.end());
    }
  }
  const auto most = [](std::uint64_t still, std::uint64_t runs) { return 4 * still >= 3 * runs; };
  const Count alone = count_without(left_out);
  if (alone.runs < kFewest || 4 * alone.still.back() > alone.runs) return;
  bool found = false;
  for (std::size_t i = 0; i < faults_tried_; ++i) {
    if (!most(alone.still[i], alone.runs)) continue;
    found = true;
    faults[i].verdict = Tried::Verdict::kEnough;
    faults[i].enough_runs = alone.runs;
    faults[i].enough_still = alone.still[i];
  }
  if (found) return;
  // One after the other is left out for good if most lucks have the effect without it. The rest is what it takes.
  std::set<std::size_t> gone;
  std::vector<Tried*> rest;
  Count with_rest{.runs = result_.luck.runs, .still = {result_.luck.still}};
  for (Tried& fault : faults) {
    std::set<std::size_t> fewer = gone;
    fewer.insert(fault.faults.begin(), fault.faults.end());
    const Count count = count_without({fewer});
    if (count.runs < kFewest) return;
    if (most(count.still.front(), count.runs)) {
      gone = std::move(fewer);
      with_rest = count;
    } else {
      rest.push_back(&fault);
    }
  }
  for (Tried* fault : rest) {
    fault->verdict = Tried::Verdict::kTogether;
    fault->enough_runs = with_rest.runs;
    fault->enough_still = with_rest.still.front();
  }
}

}  // namespace kraftsim::scenario
