// Rows are compared by family: the same kinds of failure of the same roles. Comparing a family's worst values means
// that a change which only moves a weakness to another node or rack does not count as an improvement.
//
// A candidate is first rerun with the kinds of failure that it addresses. If it helps a row that fails the verdict, or
// changes the cluster's structure, the whole assessment is rerun to find side effects.
#include "sim/assess/suggestions.hpp"

#include <algorithm>
#include <chrono>
#include <map>
#include <optional>
#include <set>
#include <tuple>

#include "sim/assess/candidates.hpp"
#include "sim/assess/rows.hpp"
#include "sim/support/shell_word.hpp"

namespace kraftsim::assess {
namespace {

struct Family {
  const Row* worst_row = nullptr;
  Figures worst{};
  bool breaches = false;
};

/// Without roles if `by_role` is false, for changes that replace them.
std::map<std::string, Family> families_of(const std::vector<Row>& rows, bool by_role) {
  std::map<std::string, Family> families;
  for (const Row& row : rows) {
    std::string key;
    for (const Failure& failure : row.failures) key += line(failure.kind) + (by_role ? line(failure.role) : "") + " ";
    Family& family = families.try_emplace(key, Family{.worst_row = &row, .worst = row.worst}).first->second;
    family.worst = worst_figures({family.worst, row.worst});
    family.breaches = family.breaches || !row.breaches.empty();
  }
  return families;
}

/// By at least a fifth and a second, which a different election or timer phase rarely gives.
bool is_clearly_shorter(Duration one, Duration other) {
  return other - one >= std::max<Duration>(other / 5, std::chrono::seconds(1));
}

Duration aimed_duration(const Figures& figures, Aim aim) {
  switch (aim) {
    case Aim::kPartitionOutage: return figures.partition_outage;
    case Aim::kControllerOutage: return figures.controller_outage;
    case Aim::kClientOutage: return figures.client_outage;
    case Aim::kRecovery: return figures.recovery.value_or(kLongestRecovery);
    case Aim::kSurvival: break;
  }
  return {};
}

/// Counts of partitions vary with placement, so they must fall by a fifth too.
bool survives_better(const Family& one, const Family& other) {
  const auto level = [](const Family& family) {
    const Figures& worst = family.worst;
    return std::tuple(std::max(family.worst_row->severity, Severity::kTransient),
                      worst.quorum_lasting + (worst.partitions_lasting > 0) + (worst.metadata_lost > 0),
                      !worst.recovery);
  };
  if (level(one) != level(other)) return level(one) < level(other);
  const auto extent = [](const Family& family) {
    return family.worst.loses_data() ? family.worst.partitions_with_loss : family.worst.partitions_lasting;
  };
  // The extent of a hung disk's outage is its broker's share of the leaders.
  return one.worst_row->failures.front().kind != FailureKind::kDiskStall && 5 * extent(one) < 4 * extent(other);
}

bool has_longer_outage(const Family& one, const Family& other) {
  if (one.worst.lasts() || other.worst.lasts()) return false;
  // Split votes make the controller outage vary by seconds between reruns.
  return is_clearly_shorter(2 * other.worst.partition_outage, one.worst.partition_outage);
}

/// None if the change does not help, or makes a failure breach the verdict.
std::optional<Suggestion> compare_surveys(const Candidate& candidate, const Survey& before, const Survey& after,
                                          bool by_role) {
  Suggestion suggestion{.title = candidate.title, .overrides = candidate.overrides, .trade_off = candidate.trade_off};
  const std::map<std::string, Family> old_families = families_of(before.assessment.rows, by_role);
  for (const auto& [key, is] : families_of(after.assessment.rows, by_role)) {
    const auto found = old_families.find(key);
    if (found == old_families.end()) {
      if (is.breaches) return std::nullopt;
      continue;
    }
    const Family& was = found->second;
    const Effect effect{.row = was.worst_row->id,
                        .title = was.worst_row->title,
                        .severity_before = was.worst_row->severity,
                        .severity_after = is.worst_row->severity,
                        .before = was.worst,
                        .after = is.worst};
    // A lasting outage is as long as the simulated failure, which timeouts change.
    const bool is_comparable =
        candidate.aim == Aim::kRecovery || (!was.worst.lasts() && !is.worst.lasts() && is.worst.recovery);
    const bool is_faster = is_comparable && is_clearly_shorter(aimed_duration(is.worst, candidate.aim),
                                                               aimed_duration(was.worst, candidate.aim));
    if (survives_better(was, is) || has_longer_outage(is, was)) {
      if (is.breaches && !was.breaches) return std::nullopt;
      suggestion.worsened.push_back(effect);
    } else if (is.worst_row->problem.empty() && (survives_better(is, was) || is_faster)) {
      suggestion.improved.push_back(effect);
    }
  }
  if (suggestion.improved.empty()) return std::nullopt;
  for (std::vector<Effect>* const effects : {&suggestion.improved, &suggestion.worsened}) {
    std::ranges::sort(*effects, {}, [&](const Effect& effect) {
      const std::vector<Row>& rows = before.assessment.rows;
      const auto row = std::ranges::find(rows, effect.row, &Row::id);
      return std::pair(!row->gates, row - rows.begin());
    });
  }
  for (const scenario::Override& set : suggestion.overrides) {
    suggestion.arguments +=
        (suggestion.arguments.empty() ? "--set " : " --set ") + scenario::shell_word(set.pointer + "=" + set.value);
  }
  return suggestion;
}

Scope scope_of_row(const Row& row) {
  Scope scope{.depth = static_cast<int>(row.failures.size())};
  for (const Failure& failure : row.failures) scope.kinds.push_back(failure.kind);
  return scope;
}

class Reruns {
 public:
  Reruns(const Subject& subject, const Scope& scope, const Survey& before, Batches& batches)
      : subject_(subject), scope_(scope), before_(before), batches_(batches) {}

  std::optional<Suggestion> test(const Candidate& candidate) {
    std::optional<Subject> changed;
    try {
      changed.emplace(subject_.changed(candidate.overrides));
    } catch (const scenario::ScenarioError&) {
      return std::nullopt;  // the change conflicts with another part of the scenario
    }
    std::optional<Suggestion> suggestion = rerun(candidate, *changed, scope_of_row(*candidate.row), false);
    if (!suggestion || (candidate.aim != Aim::kSurvival && candidate.row->breaches.empty())) return suggestion;
    Scope whole = scope_;
    const bool needs_pairs = candidate.row->failures.size() > 1 || batches_.options().thresholds.pairs;
    if (!needs_pairs) whole.depth = 1;
    return rerun(candidate, *changed, whole, true);
  }

 private:
  std::optional<Suggestion> rerun(const Candidate& candidate, const Subject& changed, const Scope& scope,
                                  bool is_whole) {
    const Survey after = survey(changed, scope, batches_);
    if (batches_.interrupted()) return std::nullopt;
    const bool keeps_roles =
        changed.spec().combined
            ? changed.spec().brokers.size() == subject_.spec().brokers.size() && changed.voters() == subject_.voters()
            : !subject_.spec().combined;
    std::optional<Suggestion> suggestion = compare_surveys(candidate, before_, after, keeps_roles);
    if (suggestion && is_whole) {
      suggestion->passes = before_.assessment.verdict != Verdict::kPass && after.assessment.verdict == Verdict::kPass;
    }
    return suggestion;
  }

  const Subject& subject_;
  const Scope& scope_;
  const Survey& before_;
  Batches& batches_;
};

/// The changes that address a breach, with the first of any alternatives. None if that is only one change.
std::optional<Candidate> combine(const std::vector<Candidate>& candidates) {
  Candidate all;
  int parts = 0;
  std::set<std::string> pointers;
  std::set<Area> changed;
  for (const Candidate& candidate : candidates) {
    if (candidate.row->breaches.empty()) continue;
    if (candidate.area != Area::kNone && !changed.insert(candidate.area).second) continue;
    const std::size_t known_overrides = all.overrides.size();
    for (const scenario::Override& set : candidate.overrides) {
      if (pointers.insert(set.pointer).second) all.overrides.push_back(set);
    }
    if (all.overrides.size() == known_overrides) continue;
    all.title += (parts++ == 0 ? "" : ", and ") + candidate.title;
    if (all.trade_off.find(candidate.trade_off) == std::string::npos) {
      all.trade_off += (all.trade_off.empty() ? "" : " ") + candidate.trade_off;
    }
    if (all.row == nullptr) all.row = candidate.row;
  }
  return parts > 1 ? std::optional(all) : std::nullopt;
}

}  // namespace

void suggest_changes(const Subject& subject, const Scope& scope, Survey& before, Batches& batches) {
  batches.begin_suggestions();
  Reruns reruns(subject, scope, before, batches);
  std::vector<Suggestion> suggestions;
  const auto test = [&](const Candidate& candidate) {
    if (batches.interrupted()) return;
    ++before.assessment.suggestions_tried;
    if (auto suggestion = reruns.test(candidate)) suggestions.push_back(*std::move(suggestion));
  };
  std::vector<Candidate> candidates = propose_changes(subject, before);
  std::ranges::for_each(candidates, test);
  if (std::ranges::none_of(suggestions, &Suggestion::passes)) {
    // One weakness can hide the effect of removing another, so structural changes take part even if they did not help.
    const auto helped = [&](const Candidate& candidate) {
      return std::ranges::count(suggestions, candidate.title, &Suggestion::title) > 0;
    };
    std::erase_if(candidates, [&](const Candidate& each) { return each.aim != Aim::kSurvival && !helped(each); });
    std::ranges::stable_sort(candidates, std::greater{}, helped);
    if (const auto all = combine(candidates)) test(*all);
  }
  std::ranges::stable_sort(suggestions, std::greater{}, &Suggestion::passes);
  before.assessment.suggestions = std::move(suggestions);
}

}  // namespace kraftsim::assess
