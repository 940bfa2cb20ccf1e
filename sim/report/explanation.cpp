// Each part is left out if there is nothing in it. Events have their number in the trace, under which a page or
// `kraftsim run --trace` shows them.
#include "sim/report/explanation.hpp"

#include <algorithm>
#include <array>
#include <span>
#include <string>
#include <vector>

#include <fmt/format.h>

#include "core/base/digest.hpp"
#include "sim/model/spec/fault_words.hpp"
#include "sim/analysis/experiment/compared_metrics.hpp"
#include "sim/report/engine_notes.hpp"
#include "sim/report/detail/explanation_words.hpp"
#include "sim/report/detail/repair_report.hpp"
#include "sim/report/text/story_text.hpp"
#include "sim/scenario/fault_text.hpp"
#include "sim/support/document.hpp"
#include "sim/support/layout.hpp"

namespace kraftsim::report {
namespace {

using scenario::Effect;
using scenario::Explanation;
using scenario::Luck;
using scenario::Tried;
using enum Table::Align;

std::string steps_text(const Explanation& explanation) {
  std::string text;
  std::size_t width = 0;
  for (const scenario::Step& step : explanation.steps) width = std::max(width, moment(step.at).size());
  for (const scenario::Step& step : explanation.steps) {
    std::string said = step.text;
    const Effect& effect = *explanation.effect;
    if (&step == &explanation.steps.back() && effect.is_event() && effect.entry->at < step.at) {
      said += fmt::format("; started at {}", moment(effect.entry->at));
    }
    if (step.event > 0) said += fmt::format(" [#{}]", step.event);
    std::string lines = paragraph(said, width + 4);
    lines.replace(0, width + 2, fmt::format("  {:>{}}", moment(step.at), width));
    text += lines;
  }
  return text;
}

std::string list_text(const std::vector<std::string>& items) {
  std::string text;
  for (const std::string& item : items) text += paragraph(item, 4).replace(0, 4, "  - ");
  return text;
}

/// The fix of an expectation is a whole command, because that run then passes.
std::string fixes_text(const scenario::Scenario& scenario, const Explanation& explanation, const Effect& effect,
                       const std::string& command) {
  std::string text;
  for (const auto& row : explaining::fix_rows(scenario, explanation, effect)) {
    text += fmt::format("  {}{}\n", effect.limit ? command + " " : "", row.front()) + paragraph(row.back(), 6);
  }
  if (!text.empty()) text = "Confirmed changes, each on its own:\n" + text;
  if (const std::string none = explaining::no_fix_text(explanation, effect); !none.empty()) text += paragraph(none);
  const std::vector<std::string> notes = explaining::search_notes(scenario, explanation, effect);
  return notes.empty() ? text : text + "Not a fix:\n" + list_text(notes);
}

std::string probability_text(const Explanation& explanation, const Effect& effect) {
  const std::vector<scenario::ProbabilityPoint>& points = explanation.probability.points;
  std::string jumps;
  for (std::size_t i = 0; i + 1 < points.size(); ++i) {
    if (!points[i].jumps) continue;
    const std::string period =
        explaining::instant_text(points[i].at) + " to " + explaining::instant_text(points[i + 1].at);
    jumps += fmt::format("  {}: {} -> {}\n", period, explaining::probability_text(points[i].estimate),
                         explaining::probability_text(points[i + 1].estimate)) +
             paragraph(points[i].next_events, 6);
  }
  std::string text = explaining::rarity_text(explanation, effect);
  if (!jumps.empty()) return paragraph(text + " In forks of this run, that probability jumps here:") + jumps;
  std::uint64_t forks = 0;
  for (const scenario::ProbabilityPoint& point : std::span(points).subspan(1)) forks += point.severe.trials;
  if (forks > 0) text += fmt::format(" No jump was detected with {} forks of this run.", count_text(forks));
  return paragraph(text);
}

std::string tried_text(const Explanation& explanation, const Effect& effect) {
  Table table({kLeft, kRight, kRight, kRight, kLeft});
  for (const auto& row : explaining::rerun_rows(explanation, effect)) table.row(row);
  std::string text = paragraph(explaining::method_text(explanation, effect)) + table.text(2);
  for (const std::string& note : explaining::rerun_notes(explanation)) text += paragraph(note, 2);
  return text;
}

}  // namespace

std::string explanation_text(const scenario::Scenario& scenario, const Explanation& explanation,
                             const std::string& command, const TextOptions& options) {
  const Paint paint(options.colour);
  const std::string engine = engine_lines(scenario, explanation.run);
  if (!explanation.effect)
    return explaining::no_effect_text(explanation) + "\n" + engine +
           not_modelled_text(explanation.run.measures.not_modelled);
  std::string text = paragraph("Symptom: " + explanation.effect->text) + engine;
  if (!explanation.causes.empty()) {
    text += explanation.causes.size() == 1 ? "Cause:\n" : "Causes:\n";
    text += list_text(explanation.causes);
  } else {
    text += paragraph(explaining::no_cause_text(explanation));
  }
  const Effect& effect = *explanation.effect;
  text += fixes_text(scenario, explanation, effect, command) + not_modelled_text(explanation.run.measures.not_modelled);
  if (explanation.repairs) text += "\n" + heading("Repairs", paint) + repairs_text(explanation, command);
  if (!explanation.steps.empty()) text += "\n" + heading("Causal chain", paint) + steps_text(explanation);
  if (!explanation.probability.points.empty()) {
    text += "\n" + heading("Probability over time", paint) + probability_text(explanation, effect);
  }
  if (explanation.luck.runs > 0)
    text += "\n" + heading("Counterfactual reruns", paint) + tried_text(explanation, effect);
  text += "\nHTML report of the run: " + command + " --html run.html\n";
  if (!explanation.steps.empty()) text += "[#N] is the event's number in the output of --trace FILE.\n";
  return text;
}

scenario::InCommon explain_sweep(const std::vector<const scenario::RunResult*>& runs, const measure::Metric* metric) {
  constexpr std::uint64_t kWorstPerMille = 10;
  if (metric != nullptr) return scenario::in_common(runs, *metric, kWorstPerMille);
  std::vector<RunValues> values;
  values.reserve(runs.size());
  for (const scenario::RunResult* run : runs) values.push_back(run_values(*run));
  return scenario::in_common(runs, longest_outage(values), kWorstPerMille);
}

std::string in_common_text(const scenario::InCommon& found, const std::string& command, const TextOptions& options) {
  if (found.worst.empty()) {
    return fmt::format("Too few runs have a sample of {} (found {}).\n", found.metric, found.runs);
  }
  const auto size = [&](std::int64_t value) {
    return found.is_time ? duration_text(value) : cluster::grouped(value);
  };
  const Paint paint(options.colour);
  std::string text = heading("Common features of the worst runs", paint);
  text += paragraph(fmt::format("The worst {} of {} runs by {}: {} to {}. The median of all runs is {}.",
                                found.worst.size(), count_text(found.runs), found.metric, size(found.least),
                                size(found.most), size(found.median)));
  if (found.open > 0) {
    text += paragraph(
        fmt::format("The interval was still open at the end of {} of the runs, so these figures are lower bounds.",
                    found.open == found.runs ? "all" : count_text(found.open)));
  }
  Table table({kLeft, kRight, kRight});
  table.row({"", "worst", "others"});
  for (const scenario::Trait& trait : found.traits) {
    table.row({trait.text, share_text(trait.worst, found.worst.size()),
               share_text(trait.rest, found.runs - found.worst.size())});
  }
  if (found.open < found.runs) {
    text += found.traits.empty() ? paragraph("No feature is more common in the worst runs than in the others.")
                                 : "\n" + table.text(2);
  }
  return text + fmt::format("\nTo explain the worst run:\n  {} --seed {} --metric {}\n", command, found.worst.front(),
                            found.metric);
}

}  // namespace kraftsim::report
