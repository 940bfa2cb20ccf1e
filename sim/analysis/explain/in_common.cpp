// A run's traits are yes or no, or a time; of times the limit is taken that most of the worst keep to.
#include "sim/analysis/explain/in_common.hpp"

#include <algorithm>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <span>

#include <fmt/format.h>

#include "sim/observe/narrative/narrative.hpp"

namespace kraftsim::scenario {
namespace {

using measure::about;

constexpr std::size_t kFewestOfWorst = 3;
constexpr std::size_t kMostTraits = 10;

struct Noted {
  std::set<std::string> has;
  std::map<std::string, std::int64_t> times;  // by what they are of, in nanoseconds
};

void note_faults(const RunResult& run, Noted& noted) {
  std::map<std::string_view, int> alike;
  for (std::size_t i = 0; i < run.faults.size(); ++i) {
    const cluster::Fault& fault = run.faults[i];
    const std::string_view kind = cluster::info_of(fault.action).name;
    const int number = ++alike[kind];
    const std::string name = number == 1 ? fmt::format("the {}", kind) : fmt::format("{} {}", kind, number);
    noted.times[name + " is injected after"] = kraft::nanos(fault.at);
    noted.times[name + " lasts"] = cluster::length(fault.action).count();
    if (i > 0) noted.times[name + " follows the previous fault by"] = (fault.at - run.faults[i - 1].at).count();
    const auto struck = std::ranges::find(run.measures.faults, fault.at, &measure::Struck::at);
    if (struck == run.measures.faults.end()) continue;
    for (const cluster::NodeId node : struck->nodes) {
      noted.has.insert(fmt::format("{} targets {}", name, cluster::name(node, run.measures.naming())));
    }
    for (const measure::Term& term : run.measures.terms) {
      const bool active = term.from < fault.at && fault.at <= term.to.value_or(kraft::kNever);
      if (active && std::ranges::count(struck->nodes, term.controller) > 0) {
        noted.has.insert(name + " targets the active controller");
      }
    }
  }
}

void note_failover(const RunResult& run, Noted& noted) {
  const auto length = [](const measure::Failover& failover) {
    return failover.at(cluster::Phase::kActive).value_or(Duration::max());
  };
  const auto longest = std::ranges::max_element(run.measures.failovers, {}, length);
  if (longest == run.measures.failovers.end()) return;
  if (longest->elections > 1) noted.has.insert("the longest failover needs more than one election (split vote)");
  if (!longest->cause.empty()) noted.has.insert("the longest failover begins with: " + longest->cause);
  std::vector<std::pair<Duration, cluster::Phase>> reached;
  for (int i = 0; i < cluster::kPhases; ++i) {
    const auto phase = static_cast<cluster::Phase>(i);
    if (const auto& at = longest->at(phase)) reached.emplace_back(*at, phase);
  }
  std::ranges::stable_sort(reached);
  Duration before{};
  for (const auto& [at, phase] : reached) {
    noted.times[fmt::format("phase '{}' of the longest failover takes", line(phase))] = (at - before).count();
    before = at;
  }
}

Noted note(const RunResult& run) {
  Noted noted;
  note_faults(run, noted);
  note_failover(run, noted);
  for (const measure::Entry& entry : run.measures.events) {
    if (!entry.visibility.has_occurred()) continue;
    if (entry.kind != measure::Kind::kFault && entry.kind != measure::Kind::kFaultOver) {
      noted.has.insert("the run includes: " + title(entry.kind));
    }
  }
  for (std::size_t i = 0; i < check::kMarkers; ++i) {
    if (run.markers[i] == 0) continue;
    const auto& marker = check::marker_names()[i];
    const std::string_view sentence = marker.what;  // begins with "A " and ends with a full stop
    noted.has.insert(fmt::format("a{} ({})", sentence.substr(1, sentence.size() - 2), marker.name));
  }
  return noted;
}

std::uint64_t how_many(std::span<const Noted> runs, const std::function<bool(const Noted&)>& has) {
  return static_cast<std::uint64_t>(std::ranges::count_if(runs, has));
}

/// How much more frequent it is among the worst, in thousandths.
std::int64_t excess(const Trait& trait, std::size_t worst, std::size_t rest) {
  return static_cast<std::int64_t>(1000 * trait.worst / worst) - static_cast<std::int64_t>(1000 * trait.rest / rest);
}

/// The time at or above which, or at or below which, nearly all of the worst are: whichever fewer of the others are.
std::optional<Trait> trait_of_times(const std::string& what, std::span<const Noted> worst,
                                    std::span<const Noted> rest) {
  std::vector<std::int64_t> times;
  for (const Noted& noted : worst) {
    if (const auto time = noted.times.find(what); time != noted.times.end()) times.push_back(time->second);
  }
  if (2 * times.size() <= worst.size()) return {};
  const measure::Sorted sorted(times);
  std::optional<Trait> best;
  for (const bool above : {true, false}) {
    const std::int64_t limit = *sorted.quantile(above ? 100'000 : 900'000);
    const auto has = [&](const Noted& noted) {
      const auto time = noted.times.find(what);
      return time != noted.times.end() && (above ? time->second >= limit : time->second <= limit);
    };
    Trait trait{.text = fmt::format("{} {} {}", what, above ? "at least" : "at most", about(Duration(limit))),
                .worst = how_many(worst, has),
                .rest = how_many(rest, has)};
    if (!best || excess(trait, worst.size(), rest.size()) > excess(*best, worst.size(), rest.size())) {
      best = std::move(trait);
    }
  }
  return best;
}

std::vector<Trait> traits(std::span<const Noted> worst, std::span<const Noted> rest) {
  std::set<std::string> has;
  std::set<std::string> times;
  for (const Noted& noted : worst) {
    has.insert(noted.has.begin(), noted.has.end());
    for (const auto& [what, time] : noted.times) times.insert(what);
  }
  std::vector<Trait> found;
  for (const std::string& what : has) {
    const auto is_there = [&](const Noted& noted) { return noted.has.contains(what); };
    found.push_back({.text = what, .worst = how_many(worst, is_there), .rest = how_many(rest, is_there)});
  }
  for (const std::string& what : times) {
    if (auto trait = trait_of_times(what, worst, rest)) found.push_back(*std::move(trait));
  }
  constexpr std::int64_t kTelling = 300;  // thousandths more
  const auto more = [&](const Trait& trait) { return excess(trait, worst.size(), rest.size()); };
  std::erase_if(found, [&](const Trait& trait) { return more(trait) < kTelling; });
  std::ranges::stable_sort(found, std::greater(), more);
  if (found.size() > kMostTraits) found.resize(kMostTraits);
  return found;
}

}  // namespace

InCommon in_common(const std::vector<const RunResult*>& runs, const measure::Metric& metric, std::uint64_t per_mille) {
  std::vector<std::pair<std::int64_t, const RunResult*>> order;
  std::vector<std::int64_t> values;
  std::uint64_t open = 0;
  for (const RunResult* run : runs) {
    if (const auto sample = measure::Censored(metric.observed(run->measures)).max()) {
      order.emplace_back(sample->value, run);
      values.push_back(sample->value);
      if (sample->open) ++open;
    }
  }
  std::ranges::stable_sort(order, std::greater(), &std::pair<std::int64_t, const RunResult*>::first);
  InCommon result{.metric = std::string(metric.name), .is_time = metric.unit == measure::Unit::kNanoseconds,
                  .runs = order.size(), .open = open};
  const std::size_t worst = std::max<std::size_t>(kFewestOfWorst, order.size() * per_mille / 1000);
  if (order.size() < 2 * worst) return result;
  result.most = order.front().first;
  result.least = order[worst - 1].first;
  result.median = *measure::Sorted(std::move(values)).quantile(500'000);
  std::vector<Noted> noted;
  for (const auto& [value, run] : order) noted.push_back(note(*run));
  for (std::size_t i = 0; i < worst; ++i) result.worst.push_back(order[i].second->seed);
  if (open == order.size()) return result;  // lower bounds cannot be ranked
  result.traits = traits(std::span(noted).first(worst), std::span(noted).subspan(worst));
  return result;
}

}  // namespace kraftsim::scenario
