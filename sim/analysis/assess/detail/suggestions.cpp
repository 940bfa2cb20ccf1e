// A depth-first search. Each step removes one cause of the failing rows and assesses the changed cluster again, until
// no row fails. The first step tries every alternative, and later ones the first that helps.
#include "sim/analysis/assess/detail/suggestions.hpp"

#include <algorithm>
#include <atomic>
#include <chrono>
#include <optional>
#include <set>
#include <tuple>
#include <utility>

#include "sim/analysis/assess/detail/candidates.hpp"
#include "sim/analysis/assess/detail/change_text.hpp"
#include "sim/analysis/assess/detail/effects.hpp"
#include "sim/analysis/assess/detail/sensitivity.hpp"
#include "sim/support/shell_word.hpp"

namespace kraftsim::assess {
namespace {

constexpr std::int64_t kMostCandidates = 16;
constexpr Duration kNormalOperation = std::chrono::minutes(30);
constexpr Duration kNoticeablePause = std::chrono::milliseconds(500);

/// The cluster with some changes, and its assessment.
struct Trail {
  Candidate changes{};
  Subject subject;
  Survey survey{};
  int steps = 0;
};

struct Found {
  Suggestion suggestion{};
  bool lowers_durability = false;
  int cost = 0;
  int steps = 0;
};

std::int64_t failing_with(const Survey& survey, CauseKind cause) {
  return std::ranges::count_if(survey.assessment.rows, [&](const Row& row) { return !row.passes() && row.has(cause); });
}

/// The structural ones first. A row that has decisive causes contributes only those.
std::vector<CauseKind> open_causes(const Survey& survey) {
  std::vector<CauseKind> kinds;
  for (const Row& row : survey.assessment.rows) {
    const bool has_decisive = std::ranges::any_of(row.causes, &Cause::is_decisive);
    for (const Cause& cause : row.causes) {
      if (row.passes() || cause.is_decisive != has_decisive || std::ranges::count(kinds, cause.kind) > 0) continue;
      kinds.push_back(cause.kind);
    }
  }
  std::ranges::stable_partition(kinds, is_structural);
  return kinds;
}

class Search {
 public:
  Search(const Subject& subject, const Scope& scope, const Survey& before, Batches& batches)
      : subject_(subject), scope_(scope), before_(before), batches_(batches) {
    if (!batches.options().thresholds.pairs) scope_.depth = 1;
  }

  void run() {
    const Trail start{.subject = subject_, .survey = before_};
    const Candidate fixes = fix_weaknesses(subject_);
    const std::optional<Trail> fixed = fixes.changes.empty() ? std::nullopt : apply(start, fixes, std::nullopt);
    explore(fixed ? *fixed : start, /*tries_all=*/true);
  }

  [[nodiscard]] std::int64_t tried() const { return tried_; }

  /// Without those that take more steps than a better one, because their first step was a detour.
  [[nodiscard]] std::vector<Suggestion> ranked() && {
    std::ranges::stable_sort(found_, {}, [](const Found& each) {
      return std::tuple(each.suggestion.verdict, each.lowers_durability, each.cost);
    });
    std::vector<Suggestion> suggestions;
    for (Found& each : found_) {
      if (each.steps <= found_.front().steps) suggestions.push_back(std::move(each.suggestion));
    }
    return suggestions;
  }

 private:
  void explore(const Trail& trail, bool tries_all) {
    for (const CauseKind cause : open_causes(trail.survey)) {
      bool has_helped = false;
      for (const Candidate& candidate : candidates_for(cause, trail.subject, trail.survey)) {
        if (has_helped && (candidate.is_fallback || !tries_all)) break;
        const std::optional<Trail> next = apply(trail, candidate, cause);
        if (!next) continue;
        has_helped = true;
        explore(*next, /*tries_all=*/false);
      }
      if (has_helped) return;
    }
    if (!trail.changes.changes.empty()) record(trail);
  }

  /// None if the change conflicts with the scenario, or leaves as many rows failing for that cause.
  std::optional<Trail> apply(const Trail& trail, const Candidate& candidate, std::optional<CauseKind> cause) {
    if (tried_ == kMostCandidates || batches_.interrupted()) return std::nullopt;
    ++tried_;
    Candidate changes = trail.changes;
    changes.add(candidate);
    const auto helps = [&](const Survey& after) {
      return !batches_.interrupted() && !after.assessment.rows.empty() &&
             (!cause || failing_with(after, *cause) < failing_with(trail.survey, *cause));
    };
    try {
      const Subject changed = subject_.changed(changes.overrides);
      // A guess is first tested on the failing rows alone, if that saves most of the runs.
      const Scope failing = trail.survey.failing_part(scope_);
      const bool is_guess = cause && !is_structural(*cause) && 2 * failing.kinds.size() < scope_.kinds.size();
      if (is_guess && !helps(survey(changed, failing, batches_))) return std::nullopt;
      Survey after = survey(changed, scope_, batches_);
      if (!helps(after)) return std::nullopt;
      return Trail{std::move(changes), changed, std::move(after), trail.steps + 1};
    } catch (const scenario::ScenarioError&) {
      return std::nullopt;
    }
  }

  /// Whether the stated GC pauses fence a broker or replace a controller, without any failure.
  bool is_disturbed(const Subject& subject) {
    if (longest_pause(subject.spec()) < kNoticeablePause) return false;
    const std::vector<std::uint64_t>& seeds = batches_.options().seeds;
    const Schedule quiet{.overrides = {{"/faults", "[]"}}, .first_end = kNormalOperation, .last_end = kNormalOperation};
    std::atomic<bool> disturbed = false;
    scenario::WarmUpCache warm_ups;
    batches_.run(Progress::Phase::kSuggestions, seeds.size(),
                 [&](std::size_t index, const std::function<bool()>& keep_going) {
                   const auto run = simulate(subject, derive_timing(subject.spec()), quiet, seeds[index], warm_ups,
                                             {.keep_going = keep_going});
                   if (run && (run->result.measures.brokers_fenced() > 0 || !run->result.measures.failovers.empty()))
                     disturbed = true;
                   return run.has_value();
                 });
    return disturbed;
  }

  /// Whether a kind of failure fails that passed before.
  [[nodiscard]] bool has_new_failure(const Survey& after) const {
    const std::vector<FailureKind> known = before_.failing_part(scope_).kinds;
    return std::ranges::any_of(after.failing_part(scope_).kinds,
                               [&](FailureKind kind) { return std::ranges::count(known, kind) == 0; });
  }

  void record(Trail trail) {
    const auto is_same = [&](const Found& known) { return known.suggestion.title == trail.changes.title; };
    if (has_new_failure(trail.survey) || std::ranges::any_of(found_, is_same)) return;
    if (is_disturbed(trail.subject) && !is_disturbed(subject_)) return;
    weigh_assumptions(trail.subject, scope_, trail.survey, batches_);
    if (batches_.interrupted()) return;
    Suggestion suggestion{.title = trail.changes.title,
                          .changes = trail.changes.changes,
                          .overrides = trail.changes.overrides,
                          .trade_off = trail.changes.trade_off,
                          .verdict = trail.survey.assessment.verdict,
                          .conditions = trail.survey.assessment.conditions};
    for (Change& change : suggestion.changes) {
      for (std::string& topic : change.topics) topic = subject_.deployment().topic_title(topic);
      change.text = change_text(change, subject_.deployment(), subject_.uses_kraft());
    }
    for (const scenario::Override& set : suggestion.overrides) {
      suggestion.arguments +=
          (suggestion.arguments.empty() ? "--set " : " --set ") + scenario::shell_word(set.pointer + "=" + set.value);
    }
    const bool has_same_nodes = trail.subject.spec().brokers.size() == subject_.spec().brokers.size() &&
                                trail.subject.voters() == subject_.voters();
    const bool has_same_machines = trail.subject.spec().machines == subject_.spec().machines;
    list_effects(before_, trail.survey, has_same_machines && (has_same_nodes || !subject_.spec().combined), suggestion);
    found_.push_back({std::move(suggestion), trail.changes.lowers_durability, trail.changes.cost, trail.steps});
  }

  const Subject& subject_;
  Scope scope_;
  const Survey& before_;
  Batches& batches_;
  std::int64_t tried_ = 0;
  std::vector<Found> found_;
};

}  // namespace

void suggest_changes(const Subject& subject, const Scope& scope, Survey& before, Batches& batches) {
  Search search(subject, scope, before, batches);
  search.run();
  before.assessment.suggestions_tried = search.tried();
  before.assessment.suggestions = std::move(search).ranked();
}

}  // namespace kraftsim::assess
