// Each type lists its saved members once, for both directions. A change needs a row in
// sim/analysis/search/detail/upgrade.cpp.
#include "sim/analysis/forecast/plan.hpp"

#include <algorithm>
#include <concepts>

namespace kraftsim::forecast {
namespace saved_form {
namespace {

template <class Object, class Type>
concept Is = std::same_as<std::remove_const_t<Object>, Type>;

void members(Is<Failure> auto& failure, auto each) {
  each("source", failure.source);
  each("unit", failure.unit);
  each("at_ns", failure.at);
  each("length_ns", failure.length);
}

void members(Is<Episode> auto& episode, auto each) {
  each("failures", episode.failures);
  each("window", episode.window);
  each("stratum", episode.stratum);
  each("weight", episode.weight);
  each("causes", episode.causes);
}

void members(Is<Stratum> auto& stratum, auto each) {
  each("per_year", stratum.per_year);
  each("size_variance", stratum.size_variance);
  each("hazards", stratum.hazards);
  each("part", stratum.part);
}

void members(Is<SourceSummary> auto& source, auto each) {
  each("name", source.name);
  each("per_year", source.per_year);
  each("mean_window", source.mean_window);
}

void members(Is<ConfigurationSummary> auto& configuration, auto each) {
  each("coordination", configuration.coordination);
  each("variant", configuration.variant);
  each("scenario", configuration.scenario);
  each("late_share", configuration.late_share);
  each("defects", configuration.doubts);
  each("pauses", configuration.pauses);
  each("alternative", configuration.alternative);
  each("clients", configuration.clients);
  each("unseen_background", configuration.unseen_background);
  each("weakness", configuration.weakness);
}

void members(Is<Plan> auto& plan, auto each) {
  each("subject", plan.subject);
  each("seed", plan.settings.seed);
  each("objective_ns", plan.settings.objective);
  each("long_outage_ns", plan.settings.long_outage);
  each("repair_time_ns", plan.settings.repair_time);
  each("configurations", plan.configurations);
  each("rates", plan.rates);
  each("assumptions", plan.assumptions);
  each("sources", plan.sources);
  each("strata", plan.strata);
  each("episodes", plan.episodes);
}

void members(Is<Harm> auto& harm, auto each) {
  each("values", harm.values);
  each("growth", harm.growth);
}

void members(Is<Outcome> auto& outcome, auto each) {
  each("values", outcome.values);
  each("growth", outcome.growth);
  each("clients", outcome.clients);
  each("unrecovered", outcome.unrecovered);
  each("gaps", outcome.gaps);
  each("settled_after", outcome.settled_after);
  each("simulated", outcome.simulated);
  each("skipped", outcome.skipped);
  each("faults", outcome.faults);
}

template <class T>
concept HasMembers = requires(T& object) { members(object, 0); };
template <class T>
concept IsList = std::same_as<T, std::vector<typename T::value_type>>;

template <class T> Document write(const T& value) {
  Document json;
  if constexpr (HasMembers<T>) {
    members(value, [&](const char* name, const auto& member) { json[name] = write(member); });
  } else if constexpr (IsList<T>) {
    json = Document::array();
    for (const auto& item : value) json.push_back(write(item));
  } else if constexpr (Is<T, Duration>) {
    json = value.count();
  } else if constexpr (Is<T, std::optional<Duration>>) {
    if (value) json = value->count();
  } else {
    json = value;
  }
  return json;
}

template <class T> void read(const Document& json, T& value) {
  if constexpr (HasMembers<T>) {
    members(value, [&](const char* name, auto& member) { read(json.at(name), member); });
  } else if constexpr (IsList<T>) {
    for (const Document& item : json) read(item, value.emplace_back());
  } else if constexpr (Is<T, Duration> || Is<T, std::optional<Duration>>) {
    if (!json.is_null()) value = Duration(json.get<std::int64_t>());
  } else {
    value = json.get<T>();
  }
}

}  // namespace
}  // namespace saved_form

Document saved_plan(const Plan& plan) { return saved_form::write(plan); }

Plan parse_plan(const Document& json) {
  Plan plan;
  saved_form::read(json, plan);
  const std::size_t count = plan.configurations.size();
  const auto is_whole = [&](const Episode& episode) {
    const Stratum& stratum = plan.strata.at(episode.stratum);
    return episode.causes.size() == count && stratum.hazards.size() == count && stratum.part <= Part::kBackground &&
           std::ranges::all_of(episode.failures,
                               [&](const Failure& each) { return each.source < plan.sources.size(); });
  };
  if (count == 0 || plan.episodes.empty() != plan.strata.empty() || !std::ranges::all_of(plan.episodes, is_whole))
    throw std::runtime_error("the plan is inconsistent");
  return plan;
}

Document saved_outcomes(const std::vector<Outcome>& outcomes) { return saved_form::write(outcomes); }

std::vector<Outcome> parse_outcomes(const Document& json) {
  std::vector<Outcome> outcomes;
  saved_form::read(json, outcomes);
  return outcomes;
}

}  // namespace kraftsim::forecast
