// The counterfactual experiments. All undecided candidates get the same number of reruns, which doubles between interim
// analyses, and each analysis may spend the same share of a candidate's error rate.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cmath>
#include <list>
#include <set>
#include <utility>

#include "sim/analysis/explain/detail/explainer.hpp"
#include "sim/analysis/explain/detail/finding.hpp"
#include "sim/analysis/explain/places.hpp"
#include "sim/support/stats/paired.hpp"

namespace kraftsim::scenario {
namespace counterfactuals {
namespace {

constexpr int kAnalyses = 5;
constexpr int kAnalysesOfRarity = 3;

/// A candidate that is still undecided.
struct Experiment {
  Tried* tried = nullptr;
  Scenario scenario;
  Series changed{};
};

std::vector<measure::Look> planned_looks(const ExplainOptions& options) {
  if (options.lucks) return {{.seeds = *options.lucks, .known = 1}};
  std::vector<measure::Look> looks;
  looks.reserve(kAnalyses);
  for (int i = 0; i < kAnalyses; ++i) {
    // The error is spent with the third power of `known`.
    looks.push_back({.seeds = measure::kLeastPairs << i, .known = std::cbrt((i + 1.0) / kAnalyses)});
  }
  return looks;
}

std::uint64_t work_to_reach(const std::vector<Reruns::Request>& requests) {
  std::uint64_t work = 0;
  for (const auto& [series, size] : requests) {
    work += (size - std::min<std::uint64_t>(size, series->reruns.size())) * series->work_per_rerun();
  }
  return work;
}

}  // namespace
}  // namespace counterfactuals

Series& Explainer::unchanged(Time fork_at) {
  return unchanged_.try_emplace(fork_at, Series{.scenario = &scenario_, .fork_at = fork_at}).first->second;
}

/// The reruns that those of a candidate are paired with.
Series& Explainer::baseline(Time fork_at) {
  return pinned_scenario_ && fork_at == Time{} ? pinned_seeds_ : unchanged(fork_at);
}

/// None if the change contradicts another setting.
std::optional<Scenario> Explainer::variant(const Tried& candidate, bool with_pins) const {
  try {
    const Document base = with_pins ? with(document_, result_.pins) : document_;
    Scenario changed = read_text(text_of(with(base, candidate.changes)), scenario_.path);
    const std::string& rejected = changed.clusters.front().rejected_setting;
    if (!rejected.empty() && rejected != scenario_.clusters.front().rejected_setting) return std::nullopt;
    return changed;
  } catch (const ScenarioError&) {
    return std::nullopt;
  }
}

bool Explainer::is_rare() {
  using namespace counterfactuals;
  Series& seeds = baseline({});
  const std::vector<measure::Look> looks = planned_looks(options_);
  for (std::size_t i = 0; i < looks.size() && i < kAnalysesOfRarity; ++i) {
    const std::vector<Reruns::Request> request{{.series = &seeds, .size = looks[i].seeds}};
    if (i > 0 && work_of_tests() + work_to_reach(request) > kRerunBudget) break;
    reruns_.extend(request);
    if (comparable_reruns(effect_, seeds.reruns) >= kFewestRecurrences) return false;
  }
  return seeds.reruns.size() >= kFewestRecurrences;
}

/// Gives each candidate a verdict. If other seeds lack the effect, a candidate is tested in forks of the run from the
/// time at which it begins. A setting applies from the start, so it then remains unknown, unless the effect is a
/// limit on a metric that the other seeds have too. The first analysis is made even if it exceeds the budget.
void Explainer::test(const std::vector<Tried*>& candidates, double error) {
  using namespace counterfactuals;
  std::list<Experiment> undecided;  // a list, because each series points to its scenario
  for (Tried* const tried : candidates) {
    if (is_rare_) tried->doubt = Tried::Doubt::kRare;
    tried->uses_forks = is_rare_ && tried->begins > Time{} && can_reseed();
    std::optional<Scenario> scenario = variant(*tried, /*with_pins=*/!tried->uses_forks);
    if (!scenario || (is_rare_ && !tried->uses_forks && effect_.quantity != Effect::Quantity::kLimit)) continue;
    Experiment& experiment = undecided.emplace_back(Experiment{.tried = tried, .scenario = *std::move(scenario)});
    experiment.changed = {.scenario = &experiment.scenario, .fork_at = tried->uses_forks ? tried->begins : Time{}};
  }
  const std::vector<measure::Look> looks = planned_looks(options_);
  for (std::size_t look = 0; look < looks.size() && looks[look].seeds > 0 && !reruns_.is_interrupted(); ++look) {
    std::vector<Reruns::Request> requests;
    requests.reserve(2 * undecided.size());
    std::set<Time> fork_times;
    for (Experiment& experiment : undecided) fork_times.insert(experiment.changed.fork_at);
    for (const Time at : fork_times) requests.push_back({.series = &baseline(at), .size = looks[look].seeds});
    for (Experiment& each : undecided) requests.push_back({.series = &each.changed, .size = looks[look].seeds});
    if (look > 0 && work_of_tests() + work_to_reach(requests) > kRerunBudget) break;
    reruns_.extend(requests);
    undecided.remove_if([&](const Experiment& experiment) {
      const std::span<const Rerun> before = baseline(experiment.changed.fork_at).reruns;
      const std::span<const Rerun> after = experiment.changed.reruns;
      if (std::min(before.size(), after.size()) < looks[look].seeds) return true;  // interrupted
      const PairedEvidence evidence{.unchanged = before.first(after.size()),
                                    .changed = after,
                                    .looks = std::span(looks).first(look + 1),
                                    .error = error};
      if (!find_verdict(effect_, evidence, *experiment.tried)) return true;
      return look + 1 >= kAnalysesOfRarity && comparable_reruns(effect_, evidence.unchanged) < kFewestRecurrences;
    });
  }
}

/// Says which of the tickets that the release lacks make a difference by themselves.
void Explainer::name_tickets(Tried& release, std::vector<Tried> tickets) {
  std::vector<Tried*> candidates;
  candidates.reserve(tickets.size());
  for (Tried& ticket : tickets) candidates.push_back(&ticket);
  test(candidates, error_per_test_);
  std::set<std::string> names;
  for (const Tried& ticket : tickets) {
    if (ticket.is_cause()) names.insert(ticket.text);
  }
  if (names.empty()) return;
  release.text += fmt::format(", without {}", fmt::join(names, " and "));
  release.changed += fmt::format(", which has {}", fmt::join(names, " and "));
}

/// Where no fault is needed, several may have had the same effect: each alone, or some of them together.
void Explainer::find_what_is_enough() {
  std::vector<Tried*> faults;
  for (Tried& tried : result_.tried) {
    if (tried.what == Tried::What::kFault) faults.push_back(&tried);
  }
  const auto with_only = [&](const std::vector<Tried*>& kept) {
    std::vector<const Tried*> removed;
    std::ranges::copy_if(faults, std::back_inserter(removed),
                         [&](const Tried* fault) { return std::ranges::count(kept, fault) == 0; });
    Tried trial{.text = {}, .changes = all_removals(removed)};
    test({&trial}, error_per_test_);
    return trial;
  };
  const auto conclude = [](Tried& fault, Tried::Verdict verdict, const Tried& evidence) {
    fault.verdict = verdict;
    fault.enough_runs = evidence.runs;
    fault.enough_still = evidence.still;
  };
  if (with_only({}).verdict != Tried::Verdict::kNeeded) return;
  for (Tried* const fault : faults) {
    if (fault->is_cause()) continue;  // its verdict says more
    if (const Tried alone = with_only({fault}); alone.keeps_most) conclude(*fault, Tried::Verdict::kEnough, alone);
  }
  if (std::ranges::any_of(faults, &Tried::is_cause)) return;
  // Each fault is left out for good if most of the effect remains without it.
  std::vector<Tried*> rest = faults;
  std::optional<Tried> evidence;
  for (Tried* const fault : faults) {
    std::vector<Tried*> fewer = rest;
    std::erase(fewer, fault);
    Tried without = with_only(fewer);
    if (!without.keeps_most) continue;
    rest = std::move(fewer);
    evidence = std::move(without);
  }
  if (!evidence || reruns_.is_interrupted()) return;
  for (Tried* const fault : rest) conclude(*fault, Tried::Verdict::kTogether, *evidence);
}

}  // namespace kraftsim::scenario
