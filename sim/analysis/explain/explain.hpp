// Explain: the causes of a symptom in one run, established by experiment.
//
// The symptom becomes a quantity that any run has (effect.hpp). Each candidate cause is a change to the scenario, and a
// paired comparison over other seeds decides whether it changes that quantity. Forks of the run itself show when the
// symptom became likely (probability.hpp). The chain of events (chain.hpp) is an illustration, and proves nothing.
// If the symptom is a failed expectation, each setting is also searched for a value that passes (fix_search.cpp).
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "sim/analysis/explain/chain.hpp"
#include "sim/analysis/explain/effect.hpp"
#include "sim/analysis/explain/probability.hpp"
#include "sim/analysis/explain/repair.hpp"
#include "sim/analysis/explain/value_range.hpp"
#include "sim/run/seed_list.hpp"
#include "sim/support/document.hpp"
#include "sim/support/stats/statistics.hpp"

namespace kraftsim::scenario {

/// The search of one setting for a value with which a failed expectation passes.
struct FixSearch {
  /// Of a change that is within the limit in the run and with all other seeds that it was given, and significantly
  /// better than the unchanged scenario: its worst outcome. The candidate is then that change. Otherwise kFails.
  Limit::Outcome outcome = Limit::Outcome::kFails;
  bool is_complete = true;  // false: a value that is within the limit in the run was neither confirmed nor refuted
  std::vector<Document> values{};  // that were tried, in ascending order; empty if the setting is not a number
  std::string closest{};           // of kFails: the change that came closest in the run, as Tried::changed
  std::int64_t size = 0;           // the worst quantity with the confirmed change, or that of the run with the closest
  std::optional<std::uint64_t> failing_seed{};  // with which the closest change fails, if the run does not
  std::string objection{};                      // as in Measurement, with the confirmed change
  std::string warning{};                        // that the scenario has only with the confirmed change
  std::uint64_t unchanged_failures = 0;         // with the seeds that confirmed the change, but without it
};

/// A candidate cause: the changes that undo it, and their result.
struct Tried {
  enum class What : std::uint8_t { kFault, kOperation, kSetting } what{};
  enum class Verdict : std::uint8_t {
    kNeeded,    // the change removes at least three quarters of the effect, or of a limit's failures
    kEnough,    // not needed, since others would have done; but enough by itself
    kTogether,  // the same, but only with the others of this verdict: there is no effect without one of them
    kAdds,      // without it there is less of it
    kReduces,   // without it there is more of it
    kSlight,    // only for a limit on a metric: the change is significant, but less than kEffectSize
    kIrrelevant,
    kUnknown,
  } verdict = Verdict::kUnknown;
  /// Why the verdict is kUnknown.
  enum class Doubt : std::uint8_t { kImprecise, kLowerBound, kRare } doubt = Doubt::kImprecise;
  std::string text;                    // "controller 2, the active controller, is killed"; "x.ms = 15000"
  std::string changed{};               // of a setting: "x.ms = 2000, the default"
  std::vector<std::size_t> faults{};   // places in Explanation::faults
  std::vector<Change> changes{};       // in the order in which they apply
  Time begins{};                       // the changes leave the run as it is before this time; 0 for a setting
  std::optional<ValueRange> range{};   // of a setting that is a number: each of `changes` takes that number
  std::optional<FixSearch> search{};   // of a setting, if the effect is a failed expectation
  std::vector<cluster::Risk> risks{};  // of a setting: how its change weakens durability
  bool is_remedy = true;               // false for an option of a failure, which an operator cannot choose
  bool uses_forks = false;             // the reruns are forks of the run at `begins`: other seeds lack the effect
  std::uint64_t runs = 0;
  std::uint64_t still = 0;                        // of them, had the effect
  std::int64_t usual = 0;                         // the median of what was left of it
  std::int64_t cost = 0;                          // the median of what it adds, seed by seed
  double mean = 0;                                // of what was left of it
  double unchanged_mean = 0;                      // in the same seeds or forks
  std::optional<measure::Estimate> difference{};  // changed minus unchanged; all such intervals hold together
  bool has_model_gaps = false;                    // a real cluster may have more of the effect with this change
  bool reaches_horizon = false;    // in a rerun with this change, the effect had not ended by the horizon
  bool keeps_most = false;         // significantly more than half of the effect is left
  Duration longest_rerun{};        // more than the scenario's duration if a rerun was extended
  std::uint64_t enough_runs = 0;   // of kEnough and kTogether: with no fault but these
  std::uint64_t enough_still = 0;  // of them, had the effect

  [[nodiscard]] bool is_cause() const { return verdict <= Verdict::kAdds; }
};
[[nodiscard]] std::string line(Tried::Verdict verdict);  // "necessary"

/// What other lucks make of the same run with nothing changed.
struct Luck {
  std::uint64_t runs = 0;
  std::uint64_t still = 0;    // of them, had the effect
  std::uint64_t as_much = 0;  // had about as much of it, or more
  std::int64_t usual = 0;     // the median
  double mean = 0;
  std::int64_t most = 0;
  std::int64_t split_votes = 0;  // of the run's failovers during the effect
  std::uint64_t splits = 0;      // so many of the others had one
  std::int64_t cost = 0;         // that bad luck added; 0: it did not
};

struct Explanation {
  Coordination coordination{};
  std::uint64_t seed = 0;
  std::optional<SeedList> seeds;   // of the reruns; none: those that follow `seed`
  RunResult run;                   // that is explained
  std::vector<Settled> faults;     // as they struck in it
  std::optional<Effect> effect;    // none: nothing happened that needs explaining
  std::vector<Step> steps;         // from the root to the effect
  std::vector<Tried> tried;        // what was needed first
  std::vector<Tried> defaults;     // settings on the effect's recorded causal chain
  std::vector<Change> pins;        // that both runs of each pair have, unless they are forks
  std::optional<Repairs> repairs;  // if the run ends degraded
  Luck luck;
  Probability probability;
  std::string answer;               // in one sentence; empty: no fault or setting explains it
  std::vector<std::string> causes;  // the clauses of `answer`
  std::string doubt;                // then: what else can be said, if anything
  bool interrupted = false;         // not everything was tried
};

/// The probability that a report has any false finding or false jump.
inline constexpr double kReportError = 0.05;

/// Nothing is concluded unless this many unchanged reruns have the effect: fewer can all agree by chance.
inline constexpr std::uint64_t kFewestRecurrences = 4;

/// The most seeds or forks that may be requested for one candidate or time.
inline constexpr std::uint64_t kMostReruns = 1'000'000;

struct ExplainOptions {
  std::uint64_t seed = 1;
  std::optional<std::uint64_t> lucks{};  // seeds for each candidate; none: until it is decided, within a budget
  std::optional<SeedList> seeds{};       // of the reruns, without `seed`; `lucks` is then their number
  std::optional<std::uint64_t> forks{};  // at each time of the probability; none: within a budget, on native runs only
  int jobs = 1;
  bool shuffle_ties = false;
  std::function<bool()> keep_going{};
  /// Called after each rerun, from one thread at a time. Reruns come in batches, and `done` restarts at 1 in each.
  std::function<void(std::uint64_t done, std::uint64_t of)> on_progress{};
  /// Called with the causal chain before any other run, and again with the repairs.
  std::function<void(const Explanation&)> on_provisional{};
  bool always_replay = false;      // native runs replay instead of forking too; the results are the same
  bool has_custom_engine = false;  // the user's own program, which need not have the operation that reseeds a node

  /// The seed of the rerun with this number, counted from 0. After `seeds` come the seeds above all that were given.
  [[nodiscard]] std::uint64_t other_seed(std::uint64_t number) const;
};

/// `document` is a scenario whose first coordination counts, `path` its name. Throws ScenarioError, EngineError, and
/// std::invalid_argument if nothing in the run fits the question.
[[nodiscard]] Explanation explain(const Document& document, const std::string& path, const Question& question,
                                  const ExplainOptions& options);

}  // namespace kraftsim::scenario
