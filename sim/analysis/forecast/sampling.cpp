// A schedule's importance is its share of the predicted downtime, long outages and hazards of a year. The predictions
// only allocate the runs: every schedule can be chosen, and its weight makes up for its probability.
#include "sim/analysis/forecast/sampling.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cmath>

#include "core/base/rng.hpp"
#include "sim/analysis/assess/main_weakness.hpp"
#include "sim/analysis/forecast/detail/background.hpp"
#include "sim/analysis/forecast/detail/exposure.hpp"
#include "sim/analysis/forecast/detail/schedules.hpp"

namespace kraftsim::forecast {
namespace episode_sampling {
namespace {

constexpr std::uint64_t kSchedulesPerEpisode = 300;
constexpr std::uint64_t kMostSchedules = 1'000'000;
constexpr std::uint64_t kMostFailures = 5'000'000;  // in all schedules together

/// What the runs are spent on, and in which proportion. The losses are by the number of erased domains.
/// Failures of the site have an aim of their own, because their length would leave few runs to any other.
enum Aim : std::uint8_t { kWrites, kStalls, kQuorum, kLong, kSite, kFirstLoss };
constexpr std::array kAimShares{0.35, 0.1, 0.25, 0.1, 0.1, 0.03, 0.08, 0.06, 0.03};
using Predictions = std::array<double, kAimShares.size()>;

/// A drawn schedule.
struct Candidate {
  std::uint64_t number = 0;
  double weight = 0;      // per year
  double importance = 0;  // including the weight
};

/// Schedules with the same key form a stratum. An empty `shape` stands for all that are too unimportant for their own.
struct Key {
  std::vector<Hazard> hazards;
  std::optional<std::size_t> source;  // of a single failure, or of the failure of the site
  bool is_of_leader = false;
  std::vector<int> shape;
  Part part = Part::kOtherFailures;
  friend auto operator<=>(const Key&, const Key&) = default;
};

double sum_of(const std::vector<Candidate>& candidates, double Candidate::* member) {
  double sum = 0;
  for (const Candidate& candidate : candidates) sum += candidate.*member;
  return sum;
}

/// To six digits, so that the plans of shards on different machines are equal.
double rounded(double value) { return std::strtod(fmt::format("{:.6g}", value).c_str(), nullptr); }

/// Adds the strata and the episodes to one plan. Its arguments must outlive it.
class Sampler {
 public:
  Sampler(const Model& model, const Pilots& pilots, Plan& plan)
      : model_(model),
        pilots_(pilots),
        plan_(plan),
        schedules_(model, pilots),
        totals_(model.configurations.size()),
        rng_(kraft::Rng::stream(static_cast<std::uint64_t>(model.settings.seed), 0, "sampling")) {
    for (std::size_t i = 0; i < model.configurations.size(); ++i)
      finders_.emplace_back(model, model.configurations[i], pilots.by_configuration[i]);
  }

  void sample() {
    plan_.sources = schedules_.sources();
    add_up_predictions();
    std::map<Key, std::vector<Candidate>> strata = stratify();
    double total = 0;
    for (const auto& [key, candidates] : strata) total += sum_of(candidates, &Candidate::importance);
    const auto episodes_for = [&](const std::vector<Candidate>& candidates) {
      return static_cast<std::size_t>(static_cast<double>(model_.settings.episodes) *
                                      sum_of(candidates, &Candidate::importance) / total);
    };
    std::map<Key, std::vector<Candidate>> joined;
    for (auto& [key, candidates] : strata) {
      std::ranges::copy(
          candidates,
          std::back_inserter(
              joined[episodes_for(candidates) >= 2 ? key
                                                   : Key{key.hazards, key.source, key.is_of_leader, {}, key.part}]));
    }
    for (const auto& [key, candidates] : joined)
      add_stratum(key, candidates, std::max(kFewestEpisodes, episodes_for(candidates)));
    add_background();
    for (auto& [turn, episode] : chosen_) plan_.episodes.push_back(std::move(episode));
  }

 private:
  /// The source of the episode's first failure of the whole site.
  [[nodiscard]] std::optional<std::size_t> site_source(const Episode& episode) const {
    for (const Failure& failure : episode.failures) {
      if (model_.sources[failure.source].is_of_whole_site()) return failure.source;
    }
    return std::nullopt;
  }

  [[nodiscard]] Predictions predict(std::size_t configuration, const Episode& episode, const Exposure& exposure) const {
    constexpr double kUnforeseen = 0.1;  // seconds for each failure
    if (site_source(episode)) {
      Predictions of_site{};
      of_site[kSite] = 1;
      return of_site;
    }
    Predictions predicted{exposure.without_writes, exposure.without_writes, exposure.without_quorum};
    const double long_outage = in_seconds(model_.settings.long_outage);
    predicted[kLong] = exposure.without_writes > long_outage ? 1 : 0;
    for (const Failure& failure : episode.failures) {
      const std::size_t units = model_.configurations[configuration].units[failure.source].size();
      if (failure.unit >= units) continue;
      const Pilot& pilot = pilots_.by_configuration[configuration][failure.source];
      const double length = in_seconds(failure.length);
      double leads = 1 / static_cast<double>(units);
      if (episode.failures.size() == 1) leads = failure.unit == 0 ? 1 : 0;
      const auto value = [&](Quantity quantity) { return pilot.value(quantity, length, leads); };
      predicted[kWrites] += value(kAcksAll) + kUnforeseen;
      predicted[kStalls] += value(kWriting);
      predicted[kQuorum] += value(kController) + kUnforeseen / 10;
      // Several short outages can join into a long one by chance.
      predicted[kLong] +=
          std::max(value(kLongOutages), std::pow(std::min(1.0, value(kAcksAll) / (2 * long_outage)), 4));
    }
    if (exposure.hazard == Hazard::kLoss) predicted[kFirstLoss + static_cast<std::size_t>(exposure.erased)] = 1;
    return predicted;
  }

  void add_up_predictions() {
    const std::uint64_t most =
        std::min(kMostSchedules, kSchedulesPerEpisode * static_cast<std::uint64_t>(model_.settings.episodes));
    for (std::uint64_t failures = 0; count_ < most && failures < kMostFailures; ++count_) {
      const Episode episode = schedules_.draw(count_);
      failures += episode.failures.size();
      for (std::size_t i = 0; i < finders_.size(); ++i) {
        const Predictions predicted = predict(i, episode, finders_[i].find(episode));
        for (std::size_t aim = 0; aim < predicted.size(); ++aim) totals_[i][aim] += episode.weight * predicted[aim];
      }
    }
  }

  /// Lengths within a factor of four are alike, up to `longest`.
  [[nodiscard]] static int magnitude(double seconds, double longest) {
    return seconds <= 0 ? -1 : std::ilogb(std::clamp(seconds, 1.0, longest)) / 2;
  }

  [[nodiscard]] std::map<Key, std::vector<Candidate>> stratify() const {
    std::map<Key, std::vector<Candidate>> strata;
    for (std::uint64_t number = 0; number < count_; ++number) {
      const Episode episode = schedules_.draw(number);
      Candidate candidate{.number = number, .weight = episode.weight / static_cast<double>(count_)};
      Key key;
      if (const Failure& first = episode.failures.front(); episode.failures.size() == 1) {
        const auto has_leader = [&](const std::vector<Pilot>& pilots) {
          return pilots[first.source].of_followers.has_value();
        };
        key.source = first.source;
        key.is_of_leader = first.unit == 0 && std::ranges::any_of(pilots_.by_configuration, has_leader);
        key.shape = {magnitude(in_seconds(first.length), 64)};
      }
      for (std::size_t i = 0; i < finders_.size(); ++i) {
        const Exposure exposure = finders_[i].find(episode);
        key.hazards.push_back(exposure.hazard);
        const double outage = std::max(exposure.without_writes, exposure.without_quorum);
        key.shape.insert(key.shape.end(),
                         {exposure.sources.empty() ? -1 : exposure.erased, exposure.without_quorum > 0 ? 1 : 0,
                          exposure.without_writes > 0 ? 1 : 0, magnitude(outage / 8, 1e6)});
        const Predictions predicted = predict(i, episode, exposure);
        for (std::size_t aim = 0; aim < predicted.size(); ++aim) {
          if (totals_[i][aim] > 0)
            candidate.importance += kAimShares[aim] * episode.weight * predicted[aim] / totals_[i][aim];
        }
      }
      if (const auto source = site_source(episode)) key = {key.hazards, source, false, {}, Part::kSiteFailures};
      if (candidate.importance > 0) strata[key].push_back(candidate);
    }
    return strata;
  }

  [[nodiscard]] std::string cause_of(const Episode& episode, const Exposure& exposure) const {
    if (exposure.hazard == Hazard::kNone && episode.failures.size() > 1) return "several failures, each tolerated";
    std::map<std::string, int> counts;
    for (const std::size_t source : exposure.sources) ++counts[model_.sources[source].name];
    std::vector<std::string> names;
    names.reserve(counts.size());
    for (const auto& [name, count] : counts) names.push_back(count > 1 ? fmt::format("{} x {}", count, name) : name);
    return fmt::format("{}", fmt::join(names, " + "));
  }

  /// Half of a schedule's probability follows its weight, so no episode weighs more than twice the mean.
  void add_stratum(const Key& key, const std::vector<Candidate>& candidates, std::size_t episodes) {
    constexpr std::uint64_t kResolution = 1ULL << 40U;
    const double weight = sum_of(candidates, &Candidate::weight);
    const double importance = sum_of(candidates, &Candidate::importance);
    const auto probability = [&](const Candidate& each) {
      return (each.weight / weight + each.importance / importance) / 2;
    };
    std::vector<double> cumulative;
    double size_variance = 0;
    for (const Candidate& candidate : candidates) {
      cumulative.push_back((cumulative.empty() ? 0 : cumulative.back()) + probability(candidate));
      size_variance += std::pow(probability(candidate), 2);
    }
    for (std::size_t i = 0; i < episodes; ++i) {
      const double drawn = cumulative.back() * static_cast<double>(rng_.below(kResolution)) / kResolution;
      const Candidate& candidate =
          *(candidates.begin() + (std::ranges::lower_bound(cumulative, drawn) - cumulative.begin()));
      Episode episode = schedules_.draw(candidate.number);
      episode.stratum = plan_.strata.size();
      episode.weight = rounded(candidate.weight / weight / probability(candidate));
      episode.window = rounded(episode.window);
      for (const ExposureFinder& finder : finders_) episode.causes.push_back(cause_of(episode, finder.find(episode)));
      choose(std::move(episode), i, episodes);
    }
    plan_.strata.push_back({.per_year = rounded(weight),
                            .size_variance = rounded(size_variance),
                            .hazards = key.hazards,
                            .part = key.part});
  }

  void choose(Episode episode, std::size_t position, std::size_t of_stratum) {
    chosen_.emplace(position < 2 ? 0 : static_cast<double>(position) / static_cast<double>(of_stratum),
                    std::move(episode));
  }

  /// Adds the stratum without failures, unless no configuration can suffer in it.
  void add_background() {
    constexpr std::int64_t kFewest = 18;
    const std::int64_t episodes = std::max(kFewest, model_.settings.episodes / 10);
    const std::size_t count = model_.configurations.size();
    bool is_possible = false;
    bool has_pauses = false;
    for (std::size_t i = 0; i < count; ++i) {
      Values& unseen = plan_.configurations[i].unseen_background;
      unseen =
          unseen_background(model_.configurations[i], model_.settings, pilots_.idle[i], episodes * kBackgroundLength);
      std::ranges::transform(unseen, unseen.begin(), rounded);
      is_possible = is_possible || unseen != Values{} || pilots_.idle[i].values != Values{};
      has_pauses = has_pauses || !plan_.configurations[i].pauses.empty();
    }
    if (!is_possible) return;
    for (std::int64_t i = 0; i < episodes; ++i) {
      choose({.window = in_seconds(kBackgroundLength),
              .stratum = plan_.strata.size(),
              .causes = std::vector<std::string>(count, "no failure")},
             static_cast<std::size_t>(i), static_cast<std::size_t>(episodes));
    }
    // The episodes with failures include the background of their own time, unless it has pauses.
    const double share = has_pauses ? 1 : std::exp(-schedules_.load());
    plan_.strata.push_back({.per_year = rounded(share * in_seconds(scenario::kYear) / in_seconds(kBackgroundLength)),
                            .hazards = std::vector(count, Hazard::kNone),
                            .part = Part::kBackground});
  }

  const Model& model_;
  const Pilots& pilots_;
  Plan& plan_;
  Schedules schedules_;
  std::vector<ExposureFinder> finders_;  // by configuration
  std::vector<Predictions> totals_;      // likewise
  std::uint64_t count_ = 0;              // of the schedules
  kraft::Rng rng_;
  std::multimap<double, Episode> chosen_;  // by their turn
};

}  // namespace
}  // namespace episode_sampling

Plan make_plan(const Model& model, int jobs, const KeepGoing& keep_going, const OnRoughYear& on_rough_year) {
  static_cast<void>(Schedules(model, Pilots{}));  // refuses impossible rates before any run
  const std::optional<Pilots> pilots = run_pilots(model, jobs, keep_going, on_rough_year);
  Plan plan{.subject = model.configurations.front().scenario.name,
            .settings = model.settings,
            .rates = model.rates,
            .assumptions = model.assumptions};
  for (const Configuration& configuration : model.configurations) {
    const assess::Subject subject({.text = model.text,
                                   .path = configuration.scenario.path,
                                   .read = configuration.read,
                                   .samples_libraries = false});
    plan.configurations.emplace_back(configuration.summary).weakness = main_weakness(subject, jobs, keep_going);
  }
  if (pilots && (!keep_going || keep_going())) episode_sampling::Sampler(model, *pilots, plan).sample();
  return plan;
}

}  // namespace kraftsim::forecast
