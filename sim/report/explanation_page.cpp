// The pages of `explain` and `explain sweep`. The brief form prefers the changes and repairs to the evidence.
// Events have their number in the trace, under which `kraftsim run --trace` shows them.
#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <span>

#include "sim/analysis/experiment/compared_metrics.hpp"
#include "sim/model/spec/fault_words.hpp"
#include "sim/observe/narrative/timeline.hpp"
#include "sim/report/detail/explanation_words.hpp"
#include "sim/report/detail/repair_report.hpp"
#include "sim/report/engine_notes.hpp"
#include "sim/report/explanation.hpp"
#include "sim/report/values.hpp"

namespace kraftsim::report {
namespace explanation_page {
namespace {

using measure::moment;
using scenario::Effect;
using scenario::Explanation;
using scenario::ProbabilityPoint;

/// The brief form keeps both ends of the chain.
doc::Items chain_items(const Explanation& explanation, const Effect& effect) {
  doc::Items items;
  for (const scenario::Step& step : explanation.steps) {
    std::string said = step.text;
    if (&step == &explanation.steps.back() && effect.is_event() && effect.entry->at < step.at)
      said += fmt::format("; started at {}", moment(effect.entry->at));
    if (step.event > 0) said += fmt::format(" [#{}]", step.event);
    items.push_back({.label = moment(step.at),
                     .text = std::move(said),
                     .rank = std::min(std::ssize(items), std::ssize(explanation.steps) - 1 - std::ssize(items)),
                     .span = doc::Span{kraft::nanos(step.at), kraft::nanos(step.at)}});
  }
  return items;
}

/// The fix of an expectation is a whole command, because that run then passes.
doc::Items change_items(const scenario::Scenario& scenario, const Explanation& explanation, const Effect& effect,
                        const std::string& command) {
  doc::Items items;
  for (const explaining::Fix& fix : explaining::fixes(scenario, explanation, effect)) {
    items.push_back(
        doc::command("Change", effect.limit ? command + " " + fix.arguments : fix.arguments, 3 * std::ssize(items)));
    items.back().details = {{.text = fix.result}};
  }
  if (items.empty())
    items.push_back({.label = "Change", .text = explaining::no_fix_text(explanation, effect), .rank = 0});
  return items;
}

/// The points are evenly spaced, because the events of an election are milliseconds apart. The scale of the
/// probability is logarithmic, and an estimate of 0 lies on the lower edge.
doc::Plot probability_plot(const std::vector<ProbabilityPoint>& points) {
  double least = 0.1;
  for (const ProbabilityPoint& point : points)
    least = std::min(least, point.estimate.mean > 0 ? point.estimate.low : point.estimate.high / 3);
  const int decades = static_cast<int>(std::ceil(-std::log10(least)));
  const auto y_of = [&](double value) { return value > 0 ? std::max(0.0, 1 + std::log10(value) / decades) : 0; };
  doc::Plot plot{.title = "Probability of the symptom, with its 95 % interval",
                 .x_title = "Time of the fork, just before an event of the chain (not to scale)",
                 .series = {{.is_line = true}}};
  for (int decade = 0; decade <= decades; ++decade)
    plot.y_ticks.push_back({y_of(std::pow(10, -decade)), percent_text(std::pow(10, -decade))});
  for (std::size_t i = 0; i < points.size(); ++i) {
    const measure::Estimate& estimate = points[i].estimate;
    const double x = (static_cast<double>(i) + 0.5) / static_cast<double>(points.size());
    const std::string at = explaining::instant_text(points[i].at);
    if (i % (1 + points.size() / 5) == 0) plot.x_ticks.push_back({x, at});
    plot.series.front().points.push_back(
        {.x = x,
         .y = y_of(estimate.mean),
         .text = fmt::format("{}: {} in {}{}{}", at, explaining::probability_text(estimate),
                             count_text(points[i].severe.trials, "run", "runs"),
                             points[i].next_events.empty() ? "" : "; next: ", points[i].next_events),
         .is_hollow = estimate.mean == 0,
         .interval = std::pair(y_of(estimate.low), y_of(estimate.high))});
  }
  return plot;
}

void add_probability(const Explanation& explanation, const Effect& effect, doc::Section& section) {
  const std::vector<ProbabilityPoint>& points = explanation.probability.points;
  if (points.empty()) return;
  doc::Items jumps;
  for (std::size_t i = 0; i + 1 < points.size(); ++i) {
    if (!points[i].jumps) continue;
    jumps.push_back({.text = fmt::format("{} to {}: {} -> {}", explaining::instant_text(points[i].at),
                                         explaining::instant_text(points[i + 1].at),
                                         explaining::probability_text(points[i].estimate),
                                         explaining::probability_text(points[i + 1].estimate)),
                     .details = {{.text = points[i].next_events}}});
  }
  std::uint64_t forks = 0;
  for (const ProbabilityPoint& point : std::span(points).subspan(1)) forks += point.severe.trials;
  std::string text = explaining::rarity_text(explanation, effect);
  if (!jumps.empty()) {
    text += " In forks of this run, that probability jumps here:";
  } else if (forks > 0) {
    text += fmt::format(" No jump was detected with {} forks of this run.", count_text(forks));
  }
  if (jumps.empty()) section.rank = doc::kVerbose;
  section.add(doc::Paragraph{std::move(text)}).add(std::move(jumps));
  if (forks > 0) section.add(probability_plot(points));
}

std::string size_text(const scenario::InCommon& found, std::int64_t value) {
  return value_text(value, found.is_time ? measure::Unit::kNanoseconds : measure::Unit::kCount);
}

}  // namespace
}  // namespace explanation_page

void add_explanation(const scenario::Scenario& scenario, const scenario::Explanation& explanation,
                     const std::string& command, doc::Page& page) {
  using namespace explanation_page;
  page.checked = "analysis";
  page.finding = !explanation.effect ? "NO SYMPTOM" : explanation.causes.empty() ? "UNEXPLAINED" : "EXPLAINED";
  if (!explanation.effect) {
    page.finding_tone = doc::Tone::kGood;
    page.lead.append_range(engine_items(scenario, explanation.run));
    return;
  }
  const Effect& effect = *explanation.effect;
  page.answer = doc::sentence(effect.text);
  doc::Items lead;
  for (const std::string& cause : explanation.causes)
    lead.push_back({.label = "Cause", .text = cause, .rank = std::ssize(lead)});
  if (lead.empty()) lead.push_back({.label = "Cause", .text = explaining::no_cause_text(explanation), .rank = 0});
  lead.append_range(change_items(scenario, explanation, effect, command));
  page.lead.insert_range(page.lead.begin(), lead);
  page.lead.append_range(engine_items(scenario, explanation.run));
  add_repairs(explanation, command, page);
  page.section("Not a fix", 8).add(doc::items_of(explaining::search_notes(scenario, explanation, effect)));
  page.section("Causal chain", 4).add(chain_items(explanation, effect));
  if (!explanation.steps.empty())
    page.sections.back().add(
        doc::Paragraph{"[#N] is the event's number in the output of --trace FILE.", doc::kVerbose});
  add_probability(explanation, effect, page.section("Probability over time", 7));
  if (explanation.luck.runs > 0) {
    page.section("Counterfactual reruns")
        .add(doc::Paragraph{explaining::method_text(explanation, effect)})
        .add(explaining::rerun_table(explanation, effect))
        .add(doc::items_of(explaining::rerun_notes(explanation)));
  }
  page.tail.push_back(doc::command("Next", command + " --html run.html", 0));
}

std::string provisional_text(const scenario::Explanation& explanation) {
  ENSURE(explanation.effect.has_value());
  std::string text = explanation.effect.value().text;
  for (const scenario::Step& step : explanation.steps)
    text += fmt::format("\n  {:>8}  {}", measure::moment(step.at), step.text);
  return explanation.repairs ? text + repair_lines(*explanation.repairs) : text;
}

scenario::InCommon explain_sweep(const std::vector<const scenario::RunResult*>& runs, const measure::Metric* metric) {
  constexpr std::uint64_t kWorstPerMille = 10;
  if (metric != nullptr) return scenario::in_common(runs, *metric, kWorstPerMille);
  std::vector<RunValues> values;
  values.reserve(runs.size());
  for (const scenario::RunResult* run : runs) values.push_back(run_values(*run));
  return scenario::in_common(runs, longest_outage(values), kWorstPerMille);
}

std::string in_common_summary(const scenario::InCommon& found) {
  using explanation_page::size_text;
  if (found.worst.empty()) return fmt::format("Too few runs have a sample of {} (found {}).", found.metric, found.runs);
  return fmt::format("The worst {} of {} runs by {}: {} to {}. The median of all runs is {}.", found.worst.size(),
                     count_text(found.runs), found.metric, size_text(found, found.least), size_text(found, found.most),
                     size_text(found, found.median));
}

void add_in_common(const scenario::InCommon& found, const std::string& command, doc::Page& page) {
  page.checked = "analysis";
  page.finding = found.traits.empty() || found.open == found.runs ? "UNEXPLAINED" : "EXPLAINED";
  if (found.worst.empty()) return;
  if (found.open > 0) {
    page.tail.push_back(
        {.label = "Caveat",
         .text =
             fmt::format("The interval was still open at the end of {} of the runs, so these figures are lower bounds.",
                         found.open == found.runs ? "all" : count_text(found.open))});
  }
  doc::Table table{"lrr", {"feature", "worst", "others"}};
  for (const scenario::Trait& trait : found.traits)
    table.add({trait.text, share_text(trait.worst, found.worst.size()),
               share_text(trait.rest, found.runs - found.worst.size())});
  if (found.open < found.runs) {
    doc::Section& section = page.section("Common features of the worst runs", 1).add(std::move(table));
    if (found.traits.empty())
      section.add(doc::Paragraph{"No feature is more common in the worst runs than in the others."});
  }
  page.tail.push_back(
      doc::command("Next", fmt::format("{} --seed {} --metric {}", command, found.worst.front(), found.metric), 0));
}

}  // namespace kraftsim::report
