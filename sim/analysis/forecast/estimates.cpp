// An unrepaired outage counts as far as it was simulated, and for the upper bound as half a year more.
// Elasticities come from the derivative of each episode's likelihood, so they need no further runs.
#include "sim/analysis/forecast/estimates.hpp"

#include <algorithm>
#include <cmath>

#include "sim/analysis/forecast/episode_run.hpp"
#include "sim/scenario/edit.hpp"
#include "sim/support/stats/stratified.hpp"

namespace kraftsim::forecast {
namespace yearly {
namespace {

using measure::StratifiedTotal;
using scenario::ReasonCode;
using scenario::Verdict;

constexpr double kNegligibleShare = 0.05;
constexpr double kNegligiblePerYear = 0.01;

using Strata = std::vector<std::vector<std::uint64_t>>;  // the episodes with an outcome

/// What an estimate covers.
struct Scope {
  std::size_t configuration = 0;
  std::optional<Part> part{};           // none: the whole year
  std::optional<std::size_t> client{};  // none: all producers
};

/// Estimates one scope. Its arguments must outlive it.
class Estimator {
 public:
  Estimator(const Plan& plan, const Outcomes& outcomes, const Strata& strata, const Scope& scope)
      : plan_(plan), outcomes_(outcomes), strata_(strata), configuration_(scope.configuration), scope_(scope) {
    for (const auto& [episode, all] : outcomes) {
      if (!covers(stratum_of(episode).part)) continue;
      episodes_.push_back(episode);
      highest_ = std::max(highest_, stratum_of(episode).hazards[configuration_]);
      if (outcome(episode).unrecovered.empty()) continue;
      unrecovered_ += per_year(episode);
      degrades_by_itself_ = degrades_by_itself_ || stratum_of(episode).part == Part::kBackground;
      if (!unrecovered_example_ || per_year(episode) > per_year(*unrecovered_example_)) unrecovered_example_ = episode;
    }
  }

  /// Without its parts and clients.
  [[nodiscard]] Year year() const {
    Year result{.unrecovered = unrecovered_, .unrecovered_example = unrecovered_example_, .bounded_hazard = highest_};
    for (std::size_t i = 0; i < kQuantities.size(); ++i) result.estimates[i] = estimate(static_cast<Quantity>(i));
    return result;
  }

  [[nodiscard]] YearlyEstimate estimate(Quantity quantity) const {
    YearlyEstimate result = estimate_of(quantity, highest_);
    if (degrades_by_itself_) {
      result.at_most.reset();
      result.gap = "the cluster degrades without a failure";
    } else if (unrecovered_ >= kNegligiblePerYear && !plan_.settings.repair_time) {
      result.at_most.reset();
      result.gap = "some episodes leave the cluster degraded, and there is no repair time";
    }
    return result;
  }

 private:
  [[nodiscard]] bool covers(Part part) const { return scope_.part.value_or(part) == part; }
  [[nodiscard]] const Stratum& stratum_of(std::uint64_t episode) const {
    return plan_.strata[plan_.episodes[episode].stratum];
  }
  [[nodiscard]] const Outcome& outcome(std::uint64_t episode) const { return outcomes_.at(episode)[configuration_]; }
  [[nodiscard]] const Harm& harm(std::uint64_t episode) const {
    return scope_.client ? outcome(episode).clients.at(*scope_.client) : outcome(episode);
  }

  /// How many episodes of a year this one stands for.
  [[nodiscard]] double per_year(std::uint64_t episode) const {
    const Episode& its = plan_.episodes[episode];
    return plan_.strata[its.stratum].per_year * its.weight / static_cast<double>(strata_[its.stratum].size());
  }

  /// Late writes count beyond ConfigurationSummary::late_share.
  [[nodiscard]] double value(Quantity quantity, std::uint64_t episode) const {
    const Outcome& its = outcome(episode);
    if (quantity != kLateWrites) return harm(episode).values[quantity];
    const double usual = plan_.configurations[configuration_].late_share * (its.simulated + in_seconds(kEpisodeStart));
    return std::max(0.0, harm(episode).values[quantity] - usual);
  }

  /// Counts often agree by chance in a stratum that was cut short, so their variance allows for one more episode.
  [[nodiscard]] StratifiedTotal total(Quantity quantity, const std::function<double(std::uint64_t)>& of_episode) const {
    StratifiedTotal sum;
    for (std::size_t i = 0; i < strata_.size(); ++i) {
      if (!covers(plan_.strata[i].part)) continue;
      std::vector<double> samples;
      for (const std::uint64_t episode : strata_[i])
        samples.push_back(plan_.strata[i].per_year * plan_.episodes[episode].weight * of_episode(episode));
      const bool may_agree_by_chance = quantity >= kLongOutages && samples.size() < kFewestEpisodes;
      const double of_one_more = may_agree_by_chance ? std::pow(static_cast<double>(samples.size() + 1), -2) : 0;
      sum.add(samples, plan_.strata[i].size_variance + of_one_more);
    }
    return sum;
  }

  /// The most that one more episode with at least this hazard could add, although none of its stratum has.
  /// An episode with half of a long outage counts for those whatever its hazard, because one more timeout completes it.
  [[nodiscard]] double unobserved(Quantity quantity, Hazard least, bool is_observed) const {
    const bool is_time = quantity < kLongOutages;
    double most = 0;
    if (is_time && is_observed) return most;
    for (const std::uint64_t episode : episodes_) {
      if (stratum_of(episode).part == Part::kBackground) continue;
      const Episode& its = plan_.episodes[episode];
      const bool is_near =
          quantity == kLongOutages && 2 * outcome(episode).values[kAcksAll] > in_seconds(plan_.settings.long_outage);
      if (is_near || plan_.strata[its.stratum].hazards[configuration_] >= least)
        most = std::max(most, per_year(episode) * (is_time ? its.window : 1));
    }
    return most;
  }

  [[nodiscard]] measure::Estimate in_unit(Quantity quantity, measure::Estimate interval) const {
    for (double* const number : {&interval.mean, &interval.low, &interval.high}) {
      switch (kQuantities[quantity].scale) {
        case Scale::kNanoseconds: *number = 1e9 * (quantity == kLeaderless ? *number : std::min(*number, year_)); break;
        case Scale::kPartsPerMillion:
          *number = 1e6 * std::min(1.0, plan_.configurations[configuration_].late_share + *number / year_);
          break;
        case Scale::kProbability: *number = -std::expm1(-*number); break;
        case Scale::kCount: break;
      }
    }
    return interval;
  }

  [[nodiscard]] YearlyEstimate estimate_of(Quantity quantity, Hazard highest) const {
    StratifiedTotal sum = total(quantity, [&](std::uint64_t episode) { return value(quantity, episode); });
    YearlyEstimate result{.is_observed = sum.mean() > 0};
    const bool is_loss = quantity >= kLoss;
    const std::string name(kQuantities[quantity].name);
    // An episode whose loss the model cannot rule out counts towards the upper bound.
    StratifiedTotal upper = total(quantity, [&](std::uint64_t episode) {
      const Outcome& its = outcome(episode);
      return value(quantity, episode) + harm(episode).growth[quantity] * year_ / 2 +
             (is_loss && its.gaps.contains(name) ? 1 : 0);
    });
    upper.allow_for(unobserved(quantity, is_loss ? highest : std::min(highest, Hazard::kOutage), result.is_observed));
    if (covers(Part::kBackground)) upper.allow_for(plan_.configurations[configuration_].unseen_background[quantity]);
    measure::Estimate interval = sum.non_negative();
    interval.high = std::max(interval.high, upper.non_negative().high);
    result.interval = in_unit(quantity, interval);
    const auto [hidden, gap] = is_loss ? std::pair<double, std::string>() : gap_of(quantity);
    if (hidden > kNegligibleShare * interval.high) {
      result.gap = gap;
      interval.high += hidden;
    }
    if (quantity != kLeaderless || result.gap.empty()) result.at_most = in_unit(quantity, interval).high;
    if (result.is_observed) {
      result.causes = causes_of(quantity, sum.mean());
      find_main_rate(quantity, sum.mean(), result);
      for (const std::uint64_t episode : episodes_)
        result.largest_share =
            std::max(result.largest_share, per_year(episode) * value(quantity, episode) / sum.mean());
    }
    if (configuration_ > 0 && !scope_.client && kQuantities[quantity].scale == Scale::kNanoseconds) {
      const auto difference = [&](std::uint64_t episode) {
        return value(quantity, episode) - outcomes_.at(episode)[plan_.baseline_of(configuration_)].values[quantity];
      };
      result.difference = in_unit(quantity, total(quantity, difference).symmetric());
    }
    if (quantity == kLateWrites && plan_.configurations[configuration_].late_share > 0) {
      result.is_observed = true;
      result.at_most.reset();
      result.gap = "writes miss the objective even without failures, and their share comes from one short run";
    }
    return result;
  }

  /// What an outage throughout the episodes with a gap of the model would add, and the main gap.
  [[nodiscard]] std::pair<double, std::string> gap_of(Quantity quantity) const {
    std::pair<double, std::string> largest;
    double hidden = 0;
    for (const std::uint64_t episode : episodes_) {
      const Outcome& its = outcome(episode);
      const auto gap = its.gaps.find(std::string(kQuantities[quantity].name));
      if (gap == its.gaps.end()) continue;
      const double most = per_year(episode) *
                          std::max(0.0, (quantity == kLongOutages ? 1 : its.settled_after) - value(quantity, episode));
      hidden += most;
      largest = std::max(largest, {most, gap->second});
    }
    return {hidden, "not modelled: " + largest.second.substr(0, largest.second.find(". "))};
  }

  [[nodiscard]] std::vector<Cause> causes_of(Quantity quantity, double mean) const {
    const auto share_of = [&](std::uint64_t episode) { return per_year(episode) * value(quantity, episode) / mean; };
    std::vector<Cause> causes;
    for (const std::uint64_t episode : episodes_) {
      if (share_of(episode) <= 0) continue;
      const std::string& name = plan_.episodes[episode].causes[configuration_];
      const Part part = stratum_of(episode).part;
      auto cause =
          std::ranges::find_if(causes, [&](const Cause& each) { return each.name == name && each.part == part; });
      if (cause == causes.end()) cause = causes.insert(cause, {.name = name, .example = episode, .part = part});
      cause->share += share_of(episode);
      if (share_of(episode) > share_of(cause->example)) cause->example = episode;
    }
    std::ranges::stable_sort(causes, std::greater(), &Cause::share);
    return causes;
  }

  void find_main_rate(Quantity quantity, double mean, YearlyEstimate& result) const {
    for (std::size_t source = 0; source < plan_.sources.size(); ++source) {
      const SourceSummary& its = plan_.sources[source];
      const auto derivative = [&](std::uint64_t number) {
        const Episode& episode = plan_.episodes[number];
        if (episode.failures.empty()) return 0.0;
        const auto occurred = static_cast<double>(std::ranges::count(episode.failures, source, &Failure::source));
        return value(quantity, number) * (occurred - its.per_year / year_ * (episode.window + its.mean_window));
      };
      // The counts of a frequent source vary much by chance, so it must be ahead by more than that.
      const measure::Estimate change = total(quantity, derivative).symmetric();
      const bool is_noise = change.low <= 0 && its.per_year * longest_window() > year_ / 10;
      if (is_noise || change.mean / mean <= result.elasticity) continue;
      result.elasticity = change.mean / mean;
      result.main_rate = its.name;
    }
  }

  [[nodiscard]] double longest_window() const {
    return std::ranges::max(plan_.sources, {}, &SourceSummary::mean_window).mean_window;
  }

  const Plan& plan_;
  const Outcomes& outcomes_;
  const Strata& strata_;
  std::size_t configuration_;
  Scope scope_;
  std::vector<std::uint64_t> episodes_;  // of the scope
  Hazard highest_ = Hazard::kNone;
  double unrecovered_ = 0;           // episodes per year
  bool degrades_by_itself_ = false;  // so no repair ends it
  std::optional<std::uint64_t> unrecovered_example_;
  double year_ = in_seconds(scenario::kYear);
};

Year year_of(const Plan& plan, const Outcomes& outcomes, const Strata& strata, std::size_t configuration) {
  const auto estimator = [&](std::optional<Part> part, std::optional<std::size_t> client) {
    return Estimator(plan, outcomes, strata, {configuration, part, client});
  };
  Year year = estimator({}, {}).year();
  std::optional<std::size_t> latest;  // the entry with the largest fraction of late writes
  for (std::size_t client = 0; client < plan.configurations[configuration].clients.size(); ++client) {
    YearlyEstimates& own = year.clients.emplace_back();
    for (const Quantity quantity : kClientQuantities) own[quantity] = estimator({}, client).estimate(quantity);
    if (latest && own[kLateWrites].interval.mean <= year.estimates[kLateWrites].interval.mean) continue;
    latest = client;
    year.estimates[kLateWrites] = own[kLateWrites];
  }
  if (std::ranges::count(plan.strata, Part::kOtherFailures, &Stratum::part) == std::ssize(plan.strata)) return year;
  for (const Stratum& stratum : plan.strata) {
    if (year.parts.contains(stratum.part)) continue;
    YearlyEstimates& own = year.parts[stratum.part] = estimator(stratum.part, {}).year().estimates;
    if (latest) own[kLateWrites] = estimator(stratum.part, latest).estimate(kLateWrites);
  }
  return year;
}

Verdict verdict_of(const Limit& limit, const YearlyEstimate& estimate) {
  if (estimate.interval.low > limit.most) return Verdict::kViolated;
  return estimate.at_most && *estimate.at_most <= limit.most ? Verdict::kHeld : Verdict::kInconclusive;
}

/// Adds the results of a limit on one configuration, and returns the worst verdict.
Verdict check_limit(const std::string& text, const Plan& plan, std::size_t configuration, Forecast& forecast,
                    scenario::Doubts& doubts) {
  const Limit limit = parse_limit(text);
  const Year& year = forecast.years[configuration];
  Verdict worst = Verdict::kHeld;
  const auto check = [&](const YearlyEstimate& estimate, const std::string& clients) {
    const Verdict verdict = verdict_of(limit, estimate);
    forecast.limits.push_back({text, configuration, limit, verdict, clients, estimate});
    worst = worse_of(worst, verdict);
    if (verdict != Verdict::kInconclusive) return;
    doubts[{estimate.interval.high > limit.most ? ReasonCode::kLimitWithinInterval : ReasonCode::kNotModelled, text}] =
        0;
  };
  if (year.clients.empty() || std::ranges::count(kClientQuantities, limit.quantity) == 0) {
    check(year.estimates[limit.quantity], "");
    return worst;
  }
  for (std::size_t i = 0; i < year.clients.size(); ++i)
    check(year.clients[i][limit.quantity], plan.configurations[configuration].clients[i]);
  return worst;
}

/// As in an assessment, a configuration neither passes nor fails if one of its alternatives gets another verdict.
void check_limits(const std::vector<std::string>& limits, const Plan& plan, Forecast& forecast,
                  scenario::Evidence& evidence) {
  std::vector<Verdict> verdicts;  // of the configurations that are not alternatives
  for (std::size_t i = 0; i < forecast.years.size(); ++i) {
    const ConfigurationSummary& its = plan.configurations[i];
    Verdict verdict = Verdict::kHeld;
    for (const std::string& text : limits)
      verdict = worse_of(verdict, check_limit(text, plan, i, forecast, evidence.doubts));
    if (its.alternative.empty() || verdicts.empty()) {
      verdicts.push_back(verdict);
    } else if (verdict != verdicts.back()) {
      verdicts.back() = Verdict::kInconclusive;
      evidence.doubts[{ReasonCode::kNotModelled, its.alternative + ", and the verdict differs with " + its.variant}] =
          0;
    }
  }
  evidence.failed += static_cast<std::uint64_t>(std::ranges::count(verdicts, Verdict::kViolated));
}

}  // namespace
}  // namespace yearly

Forecast estimate(const Plan& plan, const Outcomes& outcomes, const std::vector<std::string>& limits,
                  const scenario::PassRule& rule) {
  yearly::Strata strata(plan.strata.size());
  for (const auto& [episode, all] : outcomes) strata[plan.episodes[episode].stratum].push_back(episode);
  const bool has_estimates =
      !strata.empty() && std::ranges::all_of(strata, [](const auto& episodes) { return episodes.size() >= 2; });
  Forecast forecast;
  scenario::Evidence evidence{.passed = outcomes.size()};
  for (std::size_t i = 0; has_estimates && i < plan.configurations.size(); ++i) {
    forecast.years.push_back(yearly::year_of(plan, outcomes, strata, i));
    for (const std::string& doubt : plan.configurations[i].doubts)
      evidence.doubts[{scenario::ReasonCode::kNotModelled, doubt}] = 0;
  }
  forecast.is_complete =
      has_estimates && (outcomes.size() == plan.episodes.size() || rule.ending == scenario::Ending::kComplete);
  if (forecast.is_complete) yearly::check_limits(limits, plan, forecast, evidence);
  forecast.conclusion = conclude(evidence, rule);
  return forecast;
}

Document example_scenario(const Plan& plan, const Outcomes& outcomes, std::uint64_t episode,
                          std::size_t configuration) {
  const Outcome& outcome = outcomes.at(episode).at(configuration);
  Document document = scenario::parse_document(plan.configurations[configuration].scenario);
  document.erase("failure_rates");
  const std::vector<Failure>& failures = plan.episodes[episode].failures;
  if (failures.empty()) {
    document["skip_settled"] = false;  // stated, or a forecast of this file would turn it on
    if (const std::string& pauses = plan.configurations[configuration].pauses; !pauses.empty())
      document["pauses"] = scenario::parse_document(pauses);
  }
  const Duration last_start = (failures.empty() ? Duration{} : failures.back().at) + std::chrono::milliseconds(1);
  scenario::edit(document, [&](scenario::Scenario& stated) {
    stated.description = "An episode of a forecast: " + plan.episodes[episode].causes[configuration] + ".";
    stated.duration = kEpisodeStart + std::max(last_start, from_seconds(outcome.simulated));
  });
  for (const std::string& fault : outcome.faults) document["faults"].push_back(scenario::parse_document(fault));
  document["replay"] = {{"seed", std::to_string(plan.seed_of(episode))}};
  return document;
}

}  // namespace kraftsim::forecast
