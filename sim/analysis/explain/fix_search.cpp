// Searches each setting for a value with which a failed expectation passes.
//
// A metric need not be monotonic in a setting, so there is no bisection. The run that is explained is repeated with
// values across the whole range, and with more of them where it responds. Those that meet the limit there are then
// verified with other seeds, the smallest change first. The other seeds have no part in choosing the values.
#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <list>
#include <map>
#include <utility>

#include "sim/analysis/explain/detail/explainer.hpp"
#include "sim/analysis/explain/detail/finding.hpp"
#include "sim/support/stats/paired.hpp"

namespace kraftsim::scenario {
namespace fix_search {

using Outcome = Limit::Outcome;

constexpr std::uint64_t kMostSeeds = 100;
/// The values of one setting that get more than the fewest seeds, or are compared with the unchanged scenario.
constexpr int kMostVerifications = 6;
/// As fractions of the effect and of the limit: a difference within one run that counts, and a comfortable margin.
constexpr double kResponse = 0.02;
constexpr double kMargin = 0.05;
/// Changes whose sizes differ by less than this factor are similar. Among them, one with that margin is preferred.
constexpr double kSimilar = 1.5;

/// One value of a setting. Its series point to its scenario, so it does not move.
struct Trial {
  Tried tried;
  double distance = 1;  // from the present value
  Scenario scenario;
  std::string warning{};  // as Explainer::new_warning
  Series original{};
  Series seeds{};

  [[nodiscard]] const Rerun& in_original() const { return original.reruns.front(); }
};

/// The worst of a trial's reruns so far. A lower value is better.
struct Standing {
  Outcome outcome{};
  bool has_warning = false;
  bool lacks_margin = false;
  friend auto operator<=>(const Standing&, const Standing&) = default;
};
constexpr Standing kRefuted{.outcome = Outcome::kFails};

namespace {

/// A value that is still growing has not met the limit.
Outcome final_outcome(const Rerun& rerun) {
  return rerun.open && rerun.outcome != Outcome::kPasses ? Outcome::kFails : rerun.outcome;
}

bool have_the_same_places(const Tried& a, const Tried& b) {
  return std::ranges::equal(a.changes, b.changes, {}, &Change::pointer, &Change::pointer);
}

}  // namespace
}  // namespace fix_search

/// The search of one setting. It runs once.
class Explainer::SettingSearch {
 public:
  /// `budget` is in the units of Rerun::work. The first verification is made even if it exceeds it.
  SettingSearch(Explainer& explainer, const Limit& limit, std::uint64_t seeds, std::uint64_t budget)
      : explainer_(explainer),
        reruns_(explainer.reruns_),
        limit_(limit),
        seeds_(seeds),
        work_limit_(reruns_.work() + budget),
        error_(explainer.error_per_test_ / (fix_search::kMostVerifications + 1)) {}

  /// Replaces the setting's change if another value is a fix, or has an effect that its own lacks.
  void run(Tried& setting) {
    screen(setting);
    if (trials_.empty() || reruns_.is_interrupted()) return;
    trials_.sort([](const Trial& a, const Trial& b) { return a.distance < b.distance; });
    FixSearch search;
    if (setting.range) {
      for (const auto& [value, trial] : by_value_) search.values.push_back(setting.range->written(value));
    }
    if (const Trial* const fix = verify_in_order(search)) {
      describe_fix(*fix, search);
      setting = fix->tried;
    } else {
      describe_closest(setting, search);
    }
    if (!reruns_.is_interrupted()) setting.search = std::move(search);
  }

 private:
  using Trial = fix_search::Trial;
  using Standing = fix_search::Standing;

  [[nodiscard]] double excess(std::int64_t value) const { return limit_.excess(value); }
  [[nodiscard]] double of_effect(double fraction) const {
    return fraction * static_cast<double>(std::max(explainer_.effect_.size, limit_.bound()));
  }

  /// Null if the scenario rejects the change, or it does harm even without faults.
  const Trial* add(const Tried& change, double distance) {
    std::optional<Scenario> scenario = explainer_.variant(change, /*with_pins=*/false);
    if (!scenario || explainer_.breaks_healthy_cluster(*scenario)) return nullptr;
    Trial& trial = trials_.emplace_back(Trial{.tried = change, .distance = distance, .scenario = *std::move(scenario)});
    trial.warning = explainer_.new_warning(trial.scenario);
    trial.seeds = {.scenario = &trial.scenario, .enough = 0};
    trial.original = {.scenario = &trial.scenario, .enough = 0, .is_original = true};
    return &trial;
  }

  void try_values(const Tried& setting, const ValueRange& range, const std::vector<std::int64_t>& values) {
    for (const std::int64_t value : values) {
      if (by_value_.contains(value)) continue;
      const Document written = range.written(value);
      Tried change{.what = setting.what, .text = setting.text, .changes = setting.changes, .range = range};
      change.changed = range.name + " = " + (written.is_string() ? written.get<std::string>() : written.dump());
      for (Change& place : change.changes) place.value = written;
      if (const Trial* const trial = add(change, range.distance(value))) by_value_[value] = trial;
    }
    run_originals();
  }

  void run_originals() {
    std::vector<Reruns::Request> requests;
    for (Trial& trial : trials_) requests.push_back({.series = &trial.original, .size = 1});
    reruns_.extend(requests);
  }

  /// Repeats the run with each value.
  void screen(const Tried& setting) {
    // A return to the default is the best fix, and a setting that is not a number has only one other value.
    if (!setting.range || setting.changes.front().value.is_null()) add(setting, 1);
    if (!setting.range) return run_originals();
    try_values(setting, *setting.range, setting.range->coarse_values(limit_.expected.below));
    if (reruns_.is_interrupted()) return;
    const Rerun present{.value = explainer_.effect_.size, .outcome = Limit::Outcome::kFails};
    std::map<std::int64_t, const Rerun*> responses{{setting.range->present, &present}};
    for (const auto& [value, trial] : by_value_) responses[value] = &trial->in_original();
    std::vector<std::int64_t> finer;
    for (auto low = responses.begin(), high = std::next(low); high != responses.end(); ++low, ++high) {
      const double at_low = excess(low->second->value);
      const double at_high = excess(high->second->value);
      const bool responds = std::abs(at_low - at_high) > of_effect(fix_search::kResponse) ||
                            low->second->outcome != high->second->outcome;
      if (!responds || std::min(at_low, at_high) > excess(present.value)) continue;
      std::ranges::copy(values_between(low->first, high->first), std::back_inserter(finer));
    }
    try_values(setting, *setting.range, finer);
  }

  /// Calls `each` with the trial's reruns.
  static void for_reruns(const Trial& trial, const auto& each) {
    each(trial.in_original());
    std::ranges::for_each(trial.seeds.reruns, each);
  }

  [[nodiscard]] Standing standing_of(const Trial& trial) const {
    const double margin = limit_.expected.most ? 0 : fix_search::kMargin * static_cast<double>(limit_.bound());
    Standing standing{.has_warning = !trial.warning.empty()};
    for_reruns(trial, [&](const Rerun& rerun) {
      standing.outcome = std::max(standing.outcome, fix_search::final_outcome(rerun));
      standing.lacks_margin = standing.lacks_margin || excess(rerun.value) > -margin;
    });
    return standing;
  }

  /// Adds seeds for as long as the trial is better than `to_beat`. Returns whether it still is after all of them.
  bool survives(Trial& trial, Standing to_beat) {
    for (std::uint64_t size = 2; standing_of(trial) < to_beat && !reruns_.is_interrupted(); size = size * 5 / 2) {
      if (trial.seeds.reruns.size() == seeds_) return true;
      reruns_.extend({{.series = &trial.seeds, .size = std::min(size, seeds_)}});
    }
    return false;
  }

  /// Where the limit rarely fails, any change can pass with all seeds, so a fix must also improve the quantity.
  bool improves(Trial& trial) {
    Series& unchanged = explainer_.unchanged({});
    reruns_.extend({{.series = &unchanged, .size = seeds_}});
    if (reruns_.is_interrupted()) return false;
    const std::vector<measure::Look> looks{{.seeds = seeds_, .known = 1}};
    Tried& tried = trial.tried;
    const PairedEvidence evidence{.unchanged = std::span(unchanged.reruns).first(seeds_),
                                  .changed = trial.seeds.reruns,
                                  .looks = looks,
                                  .error = error_};
    std::ignore = find_verdict(explainer_.effect_, evidence, tried);
    tried.longest_rerun = {};  // it passes within the scenario's duration
    tried.reaches_horizon = false;
    const bool is_better = (tried.mean > tried.unchanged_mean) == limit_.is_too_low;
    return tried.is_cause() || (tried.verdict == Tried::Verdict::kSlight && is_better);
  }

  /// The best of the smallest changes that are confirmed; null if there is none.
  const Trial* verify_in_order(FixSearch& search) {
    const Trial* best = nullptr;
    int verifications = 0;
    double too_small = 0;  // the last change that was within the limit, but no better than none
    bool is_first = true;
    for (Trial& trial : trials_) {
      Standing to_beat = best != nullptr ? standing_of(*best) : fix_search::kRefuted;
      if (best != nullptr && trial.distance > fix_search::kSimilar * best->distance) to_beat.lacks_margin = false;
      if (standing_of(trial) >= to_beat || trial.distance < fix_search::kSimilar * too_small) continue;
      if (verifications == fix_search::kMostVerifications ||
          (!std::exchange(is_first, false) && reruns_.work() > work_limit_)) {
        search.is_complete = false;
        break;
      }
      const bool has_survived = survives(trial, to_beat);
      if (has_survived || trial.seeds.reruns.size() > measure::kLeastPairs) ++verifications;
      if (has_survived && improves(trial)) {
        best = &trial;
      } else if (has_survived) {
        too_small = trial.distance;
        search.is_complete = false;
      }
    }
    return best;
  }

  void describe_fix(const Trial& fix, FixSearch& search) const {
    search.outcome = standing_of(fix).outcome;
    search.is_complete = true;
    search.warning = fix.warning;
    search.unchanged_failures =
        recurrences(explainer_.effect_, std::span(explainer_.unchanged({}).reruns).first(seeds_));
    search.size = fix.in_original().value;
    for_reruns(fix, [&](const Rerun& rerun) {
      if (excess(rerun.value) > excess(search.size)) search.size = rerun.value;
      if (search.objection.empty() && rerun.outcome == search.outcome) search.objection = rerun.objection;
    });
  }

  /// The closest is the smallest change that does about as well in the run as any.
  void describe_closest(Tried& setting, FixSearch& search) {
    const auto miss = [&](const Trial& trial) {
      return trial.in_original().open ? HUGE_VAL : std::max(0.0, excess(trial.in_original().value));
    };
    const double least = miss(*std::ranges::min_element(trials_, {}, miss));
    const double tolerance = least > 0 ? of_effect(fix_search::kResponse) : 0;
    const Trial& closest =
        *std::ranges::find_if(trials_, [&](const Trial& trial) { return miss(trial) <= least + tolerance; });
    search.size = closest.in_original().value;
    if (excess(explainer_.effect_.size) - excess(search.size) <= tolerance || closest.in_original().open) return;
    search.closest = closest.tried.changed;
    const std::vector<Rerun>& seeds = closest.seeds.reruns;
    if (const auto failed = std::ranges::find(seeds, Limit::Outcome::kFails, &Rerun::outcome); failed != seeds.end()) {
      search.failing_seed = explainer_.options_.other_seed(static_cast<std::uint64_t>(failed - seeds.begin()));
    }
    if (setting.is_cause() || closest.tried.changes == setting.changes) return;
    Tried other = closest.tried;
    explainer_.test({&other}, error_);
    if (other.is_cause() || (other.verdict == Tried::Verdict::kSlight && setting.verdict > other.verdict)) {
      setting = std::move(other);
    }
  }

  Explainer& explainer_;
  Reruns& reruns_;
  const Limit& limit_;
  std::uint64_t seeds_;  // that a fix must pass with
  std::uint64_t work_limit_;
  double error_;  // of each comparison
  std::list<Trial> trials_;
  std::map<std::int64_t, const Trial*> by_value_;
};

void Explainer::search_fixes(const Limit& limit) {
  using namespace fix_search;
  if (is_rare_ && effect_.is_binary()) return;
  std::vector<Tried*> settings;
  for (std::vector<Tried>* const list : {&result_.tried, &result_.defaults}) {
    for (Tried& each : *list) {
      const auto is_the_same = [&](const Tried* other) {
        return each.range && other->range && have_the_same_places(each, *other);
      };
      const bool is_setting = each.what == Tried::What::kSetting && each.is_remedy;
      if (is_setting && std::ranges::none_of(settings, is_the_same)) settings.push_back(&each);
    }
  }
  for (Tried* const setting : settings) {
    if (reruns_.is_interrupted()) return;
    const std::uint64_t budget = kRerunBudget / settings.size();
    const std::uint64_t affordable = budget / 2 / std::max<std::uint64_t>(1, baseline({}).work_per_rerun());
    const std::uint64_t seeds = std::clamp<std::uint64_t>(affordable, measure::kLeastPairs, kMostSeeds);
    SettingSearch(*this, limit, options_.lucks.value_or(seeds), budget).run(*setting);
  }
}

}  // namespace kraftsim::scenario
