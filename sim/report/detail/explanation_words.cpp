// Faults and operations have long descriptions, so the table of reruns numbers them in order of time.
#include "sim/report/detail/explanation_words.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cmath>

#include "sim/observe/narrative/timeline.hpp"
#include "sim/support/layout.hpp"
#include "sim/support/shell_word.hpp"

namespace kraftsim::report::explaining {
namespace {

using measure::moment;
using scenario::Effect;
using scenario::Explanation;
using scenario::Tried;
using Quantity = Effect::Quantity;

/// A mean of the effect's quantity.
std::string amount(const Effect& effect, double size) {
  if (effect.is_binary()) return percent_text(size);
  if (size == 0) return "0";
  if (effect.is_time) return duration_text(std::llround(size));
  return size < 10 ? fmt::format("{:.2g}", size) : cluster::grouped(std::llround(size));
}

std::string signed_amount(const Effect& effect, double size) {
  if (size == 0) return "0";
  return (size < 0 ? "-" : "+") + amount(effect, effect.is_binary() ? std::min(1.0, std::abs(size)) : std::abs(size));
}

/// `line(verdict)` is the JSON value.
std::string verdict_text(const Effect& effect, const Tried& tried) {
  const std::string enough = fmt::format(" (then {} of {})", tried.enough_still, tried.enough_runs);
  switch (tried.verdict) {
    case Tried::Verdict::kNeeded: return "necessary";
    case Tried::Verdict::kEnough: return "sufficient alone" + enough;
    case Tried::Verdict::kTogether: return "jointly sufficient" + enough;
    case Tried::Verdict::kAdds: return "contributes";
    case Tried::Verdict::kReduces: return "worse";
    case Tried::Verdict::kSlight: return "small effect";
    case Tried::Verdict::kIrrelevant:
      return effect.limit && tried.range && tried.is_remedy ? "no effect at this value" : "no effect";
    case Tried::Verdict::kUnknown: return "unknown";
  }
  return {};
}

kraft::Time time_of(const Explanation& explanation, const Tried& tried) {
  return tried.faults.empty() ? tried.begins : explanation.faults[tried.faults.front()].fault.at;
}

std::vector<const Tried*> numbered(const Explanation& explanation) {
  std::vector<const Tried*> items = candidates(explanation);
  std::erase_if(items, [](const Tried* tried) { return tried->what == Tried::What::kSetting; });
  std::ranges::stable_sort(items, {}, [&](const Tried* tried) { return time_of(explanation, *tried); });
  return items;
}

std::string row_name(const std::vector<const Tried*>& numbered, const Tried& tried) {
  if (tried.what == Tried::What::kSetting) return "with " + tried.changed;
  return fmt::format("without {} ({})", tried.what == Tried::What::kFault ? "fault" : "operation",
                     std::ranges::find(numbered, &tried) - numbered.begin() + 1);
}

std::string doubt_text(Tried::Doubt doubt) {
  switch (doubt) {
    case Tried::Doubt::kImprecise:
      return "the reruns show neither a difference of 10 % nor equivalence (raise --reruns)";
    case Tried::Doubt::kLowerBound:
      return "some reruns give only a lower bound, because they end first or depend on behaviour that is not modelled";
    case Tried::Doubt::kRare: return "the symptom recurs too rarely for a comparison";
  }
  return {};
}

std::string scope_text(const scenario::Scope& scope) {
  std::string text;
  if (scope.from > kraft::Time{}) text += " from " + moment(scope.from) + (scope.to == kraft::kNever ? " on" : "");
  if (scope.to != kraft::kNever) text += " until " + moment(scope.to);
  if (scope.later_faults != kraft::kNever) {
    text += fmt::format(", apart from what the faults from {} on cause", moment(scope.later_faults));
  } else if (!scope.unrelated.empty()) {
    text += ", apart from what unrelated faults cause";
  }
  return text;
}

std::string limited_text(const scenario::Expectation& expected) {
  constexpr std::uint32_t kPerPercent = 10'000;
  const double percent = static_cast<double>(expected.quantile_millionths) / kPerPercent;
  const measure::Metric& metric = *measure::find_metric(expected.metric);
  if (metric.per == "run") return expected.metric;
  if (expected.most) return "the sum of " + expected.metric;
  return fmt::format("p{:g} of {}", percent, expected.metric);
}

/// "in this run and with all 100 other seeds (at most 11.0 s)".
std::string verification_text(const Effect& effect, const Tried& tried, const scenario::FixSearch& search) {
  std::string text = fmt::format("in this run and with all {} other seeds", count_text(tried.runs));
  if (effect.is_binary()) return text;
  return fmt::format("{} ({} {})", text, effect.is_too_low() ? "at least" : "at most",
                     amount(effect, static_cast<double>(search.size)));
}

/// For a setting that has no confirmed value. Empty if its row in the table says everything.
std::string failed_search_text(const Effect& effect, const Tried& tried, const scenario::FixSearch& search) {
  std::string closest = search.closest;
  if (!closest.empty()) {
    closest += effect.is_binary() ? " passes" : " gives " + amount(effect, static_cast<double>(search.size));
    closest += " in this run";
    if (search.failing_seed) closest += fmt::format(", but fails with seed {}", *search.failing_seed);
  }
  if (!tried.range || search.values.size() <= 1) return closest.empty() ? "" : closest + ".";
  const auto plain = [](const scenario::Document& value) {
    return value.is_string() ? value.get<std::string>() : value.dump();
  };
  return fmt::format("{}: none of {} values from {} to {} {}{}.", tried.range->name, search.values.size(),
                     plain(search.values.front()), plain(search.values.back()),
                     search.is_complete ? "always passes" : "is confirmed", closest.empty() ? "" : "; " + closest);
}

}  // namespace

std::vector<const Tried*> candidates(const Explanation& explanation) {
  std::vector<const Tried*> all;
  for (const auto* list : {&explanation.tried, &explanation.defaults}) {
    for (const Tried& tried : *list) all.push_back(&tried);
  }
  return all;
}

std::vector<std::string> set_values(const std::vector<scenario::Change>& changes) {
  std::vector<std::string> values;
  for (const auto& [pointer, value] : changes) {
    // A string needs its quotes only if it would otherwise be read as JSON.
    const bool is_word = value.is_string() && scenario::try_parse_document(value.get<std::string>()).is_discarded();
    values.push_back(pointer + "=" + (is_word ? value.get<std::string>() : value.dump()));
  }
  return values;
}

std::vector<std::string> set_values(const scenario::Scenario& scenario, const Tried& tried) {
  std::vector<std::string> values = set_values(tried.changes);
  if (tried.longest_rerun > scenario.duration) {
    values.push_back("/duration=" + scenario::duration_value(tried.longest_rerun));
  }
  return values;
}

std::string set_arguments(const std::vector<std::string>& values) {
  std::string text;
  for (const std::string& value : values) text += (text.empty() ? "--set " : " --set ") + scenario::shell_word(value);
  return text;
}

bool is_fix(const Tried& tried, const Effect& effect) {
  if (effect.limit) return tried.search && tried.search->outcome == scenario::Limit::Outcome::kPasses;
  return tried.what == Tried::What::kSetting && tried.is_remedy && tried.is_cause() && !tried.has_model_gaps &&
         !tried.reaches_horizon && (effect.metric == nullptr || !effect.metric->more_is_better);
}

std::string instant_text(kraft::Time at) {
  return fmt::format("{:.3f} s", static_cast<double>(kraft::nanos(at)) / 1e9);
}

std::string probability_text(const measure::Estimate& estimate) {
  return fmt::format("{} ({} to {})", percent_text(estimate.mean), percent_text(estimate.low),
                     percent_text(estimate.high));
}

std::string quantity_text(const Effect& effect) {
  const std::string events =
      effect.entry && !effect.is_verdict() ? fmt::format("\"{}\"", title(effect.entry->kind)) : "";
  switch (effect.quantity) {
    case Quantity::kLongest: return "the longest period of " + events + scope_text(effect.scope);
    case Quantity::kTotal: return "the total count of " + events + scope_text(effect.scope);
    case Quantity::kNodes: return "the number of nodes with " + events + scope_text(effect.scope);
    case Quantity::kMetric: return fmt::format("the maximum of {}{}", effect.metric->name, scope_text(effect.scope));
    case Quantity::kLimit: return limited_text(effect.limit->expected);
    case Quantity::kViolation: return "whether " + effect.invariant + " is violated";
    case Quantity::kExpectation: return "whether this expectation fails";
    case Quantity::kInconclusive: return "whether the run is inconclusive";
    case Quantity::kRollGivesUp: return "whether a rolling restart gives up";
    case Quantity::kEndsDegraded: return "whether the run ends degraded";
  }
  return {};
}

std::string no_effect_text(const Explanation& explanation) {
  return explanation.interrupted ? "The run was interrupted before its end." : "This run has no symptom to explain.";
}

std::string no_cause_text(const Explanation& explanation) {
  return "No fault or setting was identified as the cause" +
         (explanation.doubt.empty() ? "." : "; " + explanation.doubt + ".");
}

std::string rarity_text(const Explanation& explanation, const Effect& effect) {
  const scenario::ProbabilityPoint& seeds = explanation.probability.points.front();
  const std::string frequency = fmt::format("with {} of {} other seeds: {}.", count_text(seeds.severe.hits),
                                            count_text(seeds.severe.trials), probability_text(seeds.estimate));
  if (effect.limit) return "The expectation fails " + frequency;
  const auto threshold = static_cast<double>(explanation.probability.threshold);
  const bool has_size = effect.is_time || threshold > 1;
  const std::string severity = fmt::format("reaches {} ({} of its size in this run)", amount(effect, threshold),
                                           percent_text(threshold / static_cast<double>(effect.full_size)));
  return fmt::format("The symptom {} {}", has_size ? severity : "occurs", frequency);
}

std::string method_text(const Explanation& explanation, const Effect& effect) {
  const std::string seeds =
      explanation.seeds ? line(*explanation.seeds) : fmt::format("from {} on", explanation.seed + 1);
  std::string text = fmt::format("The reruns use the seeds {}, and measure {}.", seeds, quantity_text(effect));
  if (!explanation.pins.empty()) text += " The faults that coincide in this run keep their times in the reruns.";
  if (effect.is_permanent) {
    text += fmt::format(" The symptom does not end if the run is extended to {}, so it is measured up to that time.",
                        measure::about(effect.horizon));
  } else if (std::ranges::any_of(candidates(explanation), &Tried::reaches_horizon)) {
    text += fmt::format(
        " Some reruns are not decided when they are extended to {}, and are measured up to that time. "
        "Their findings confirm no change.",
        measure::about(effect.horizon));
  }
  if (effect.open && !effect.is_permanent && effect.full_size > effect.size) {
    text += fmt::format(" The symptom reaches {} if this run is extended.",
                        amount(effect, static_cast<double>(effect.full_size)));
  }
  return text + fmt::format(" The intervals and findings hold simultaneously with {} confidence.",
                            percent_text(1 - scenario::kReportError));
}

std::vector<Fix> fixes(const scenario::Scenario& scenario, const Explanation& explanation, const Effect& effect) {
  std::vector<Fix> rows;
  for (const Tried* tried : candidates(explanation)) {
    if (!is_fix(*tried, effect)) continue;
    std::string result =
        fmt::format("{} instead of {} {}", amount(effect, tried->mean), amount(effect, tried->unchanged_mean),
                    effect.is_binary() ? "of runs" : "on average");
    if (const auto& search = tried->search) {
      result = "the expectation passes " + verification_text(effect, *tried, *search);
      if (search->unchanged_failures < tried->runs) {
        result += fmt::format("; without the change, {} of those fail", count_text(search->unchanged_failures));
      }
      if (!search->objection.empty()) result += "; another one does not: " + search->objection;
      if (!search->warning.empty()) result += "; warning: " + search->warning;
    }
    if (!tried->risks.empty()) result += "; " + cluster::risk_warning(tried->risks);
    rows.push_back({set_arguments(set_values(scenario, *tried)), std::move(result)});
  }
  return rows;
}

std::string no_fix_text(const Explanation& explanation, const Effect& effect) {
  const std::vector<const Tried*> all = candidates(explanation);
  if (!effect.limit) {
    const auto is_open = [](const Tried* tried) {
      return tried->what == Tried::What::kSetting && (tried->verdict == Tried::Verdict::kUnknown || tried->is_cause());
    };
    if (explanation.interrupted) return "The reruns were stopped before any change of a setting was confirmed to help.";
    return std::ranges::any_of(all, is_open) ? "No change of a setting is confirmed to help."
                                             : "No setting that was tried helps.";
  }
  if (std::ranges::none_of(all, [](const Tried* tried) { return tried->search.has_value(); })) {
    return "No setting was searched for a value that passes.";
  }
  const auto is_undecided = [](const Tried* tried) {
    return tried->search &&
           (!tried->search->is_complete || tried->search->outcome == scenario::Limit::Outcome::kUndecided);
  };
  return std::ranges::any_of(all, is_undecided) || explanation.interrupted
             ? "No change of a single setting is confirmed to pass."
             : "No tried change of a single setting passes with every seed.";
}

std::vector<std::string> search_notes(const scenario::Scenario& scenario, const Explanation& explanation,
                                      const Effect& effect) {
  std::vector<std::string> notes;
  for (const Tried* tried : candidates(explanation)) {
    if (!tried->search || is_fix(*tried, effect)) continue;
    const scenario::FixSearch& search = *tried->search;
    std::string note =
        search.outcome == scenario::Limit::Outcome::kFails
            ? failed_search_text(effect, *tried, search)
            : fmt::format("{} is within the limit {}, but {}", set_arguments(set_values(scenario, *tried)),
                          verification_text(effect, *tried, search), search.objection);
    if (!note.empty()) notes.push_back(std::move(note));
  }
  return notes;
}

doc::Table rerun_table(const Explanation& explanation, const Effect& effect) {
  const auto recurs = [](std::uint64_t still, std::uint64_t runs) { return fmt::format("{} of {}", still, runs); };
  const scenario::Luck& luck = explanation.luck;
  doc::Table table{"lrrrl", {"rerun", effect.limit ? "fails" : "recurs", "mean", "difference", "finding"}};
  table.add({"unchanged", recurs(luck.still, luck.runs), amount(effect, luck.mean)});
  const std::vector<const Tried*> items = numbered(explanation);
  for (const Tried* tried : candidates(explanation)) {
    std::string difference;
    if (const auto& interval = tried->difference) {
      difference = signed_amount(effect, interval->low);
      if (const std::string high = signed_amount(effect, interval->high); high != difference)
        difference += " to " + high;
    }
    const bool has_runs = tried->runs > 0;
    table.add({row_name(items, *tried), has_runs ? recurs(tried->still, tried->runs) : "",
               has_runs ? amount(effect, tried->mean) : "", difference,
               verdict_text(effect, *tried) + (tried->uses_forks && has_runs ? ", in forks" : "")});
  }
  return table;
}

std::vector<std::string> rerun_notes(const Explanation& explanation) {
  std::vector<std::string> notes;
  for (const Tried* tried : numbered(explanation)) {
    notes.push_back(fmt::format("({}) {}: {}", notes.size() + 1, moment(time_of(explanation, *tried)), tried->text));
  }
  const std::vector<const Tried*> all = candidates(explanation);
  if (std::ranges::any_of(all, &Tried::uses_forks)) {
    notes.emplace_back(
        "Other seeds rarely have the symptom. A finding \"in forks\" compares forks of this run from the time of that "
        "fault or operation, and applies to this run only.");
  }
  if (std::ranges::any_of(all, &Tried::has_model_gaps)) {
    notes.emplace_back(
        "Some reruns depend on behaviour that is not modelled and may add to the symptom. Their findings concern only "
        "the modelled part, and confirm no change.");
  }
  for (const auto doubt : {Tried::Doubt::kImprecise, Tried::Doubt::kLowerBound, Tried::Doubt::kRare}) {
    const auto count = std::ranges::count_if(
        all, [&](const Tried* tried) { return tried->verdict == Tried::Verdict::kUnknown && tried->doubt == doubt; });
    if (count == 0) continue;
    notes.push_back(fmt::format("Unknown in {}: {}.", count_text(static_cast<std::uint64_t>(count), "row", "rows"),
                                explanation.interrupted ? "the reruns were interrupted" : doubt_text(doubt)));
  }
  return notes;
}

}  // namespace kraftsim::report::explaining
